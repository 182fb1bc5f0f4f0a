import { createHash } from "node:crypto";
import { Findings, type SearchFinding } from "./findings.ts";
import { generateSchedule } from "./generate-schedule.ts";
import { SearchHistory, type SearchRun } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import type { Proposal } from "./proposal.ts";
import { type FaultSchedule, scheduleKey } from "./schedule.ts";

/** The number of schedules that are generated before the search concludes that no new one is left. */
const maxGenerations = 8;

type NextRun = Pick<Proposal, "schedule" | "explores" | "draws">;

/**
 * A search for faults that a network does not survive, with any number of concurrent runs. Its findings and its elapsed
 * time depend only on the finished runs, so passing these to {@link ended} in their order resumes an interrupted search.
 * The runs in progress only affect what is proposed next.
 */
export class FaultSearch {
  readonly pastRuns = new SearchHistory();
  readonly #plan: SearchPlan;
  readonly #findings: Findings;
  /** The explored schedules whose run was lost or had a busy machine, by key. */
  readonly #toRepeat = new Map<string, FaultSchedule>();
  #draws = 0;
  /** Every idle slot asks for a run, so the answer is kept until a run starts or ends. */
  #cached: { readonly next: NextRun | undefined } | undefined;

  constructor(plan: SearchPlan) {
    this.#plan = plan;
    this.#findings = new Findings(plan, this.pastRuns);
  }

  /** The latest state of each finding, by kind of failure. */
  get findings(): ReadonlyMap<string, SearchFinding> {
    return new Map(this.#findings.all.map((finding) => [finding.what, finding]));
  }

  /**
   * Returns the run for a free slot, without changing the search. Returns undefined if nothing can start until a run ends.
   * If no run is in progress either, the search is finished.
   */
  propose(slots = 1): Proposal | undefined {
    this.#cached ??= { next: this.#nextRequested() ?? this.#nextRepeated() ?? this.#nextGenerated() };
    const { next } = this.#cached;
    return next && { ...next, slots, startedMs: this.pastRuns.spentMs };
  }

  started(proposal: Proposal): void {
    this.#accept(proposal);
    this.pastRuns.addRunning(proposal.schedule);
  }

  /**
   * Records the end of a run, which an earlier command may have started.
   *
   * @param result Undefined if the run was lost
   */
  ended(proposal: Proposal, result: SearchRun | undefined): void {
    const { schedule, explores, startedMs, slots } = proposal;
    this.#accept(proposal);
    this.pastRuns.removeRunning(schedule);
    const run = result && this.pastRuns.add(schedule, result, startedMs);
    if (run !== undefined && !schedule.isControl) this.#findings.advance(run, slots);
    if (explores && !this.pastRuns.wasTried(schedule)) this.#toRepeat.set(scheduleKey(schedule), schedule);
  }

  #accept({ schedule, draws }: Proposal): void {
    this.#cached = undefined;
    this.#draws = Math.max(this.#draws, draws);
    this.#toRepeat.delete(scheduleKey(schedule));
  }

  #nextRequested(): NextRun | undefined {
    const request = this.#findings.requests.find(({ schedule, runs }) => this.pastRuns.countRunning(schedule) < runs);
    return request && { schedule: request.schedule, explores: false, draws: this.#draws };
  }

  #nextRepeated(): NextRun | undefined {
    const schedule = [...this.#toRepeat.values()].find((one) => this.#hasTimeFor(one));
    return schedule && { schedule, explores: true, draws: this.#draws };
  }

  #nextGenerated(): NextRun | undefined {
    const history = this.pastRuns;
    const { running, schedules } = history;
    // The first run measures how long the upgrade takes, which all other schedules depend on.
    if (this.#plan.upgrade !== undefined && running.length > 0 && running.length === schedules.length) return undefined;
    let draws = this.#draws;
    const random = (): number => {
      draws += 1;
      return seededRandom(this.#plan.seed, draws);
    };
    let known: FaultSchedule | undefined;
    for (let generation = 0; generation < maxGenerations; generation += 1) {
      const schedule = generateSchedule(this.#plan, history, random);
      const isEmpty = schedule.faults.length === 0 && schedule.upgrade === undefined;
      if (isEmpty || !this.#hasTimeFor(schedule)) return undefined;
      if (history.countRunning(schedule) > 0) continue;
      if (!history.wasTried(schedule)) return { schedule, explores: true, draws };
      known = schedule;
    }
    // A search with few possible schedules repeats them, because a failure can depend on timing.
    return known && { schedule: known, explores: true, draws };
  }

  /** The first run is made even if it takes longer than the whole search. */
  #hasTimeFor(schedule: FaultSchedule): boolean {
    const { runs, running } = this.pastRuns;
    return runs.length + running.length === 0 || this.pastRuns.spentAfter(schedule) <= this.#plan.forMs;
  }
}

/** Returns the number at a position of a deterministic pseudorandom sequence from 0 to 1. */
const seededRandom = (seed: number, position: number): number =>
  createHash("sha256").update(`${seed} ${position}`).digest().readUInt32BE() / 2 ** 32;
