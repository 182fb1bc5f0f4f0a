import { createHash } from "node:crypto";
import { generateSchedule } from "./generate-schedule.ts";
import {
  isFullyConclusive,
  type ReproductionCount,
  type ScheduledRun,
  SearchHistory,
  type SearchRun,
} from "./history.ts";
import { ScheduleMinimizer, type SearchFinding, type SearchSteps } from "./minimize.ts";
import type { SearchPlan } from "./plan.ts";
import { type FaultSchedule, networkKey, scheduleKey } from "./schedule.ts";

/** The number of conclusive runs that the control must pass, and of inconclusive ones after which it is given up. */
const controlRuns = 3;

/**
 * A search for faults that a network does not survive. It depends only on its plan and on the results of its runs, so
 * replaying the results resumes an interrupted search.
 */
export class FaultSearch {
  readonly pastRuns = new SearchHistory();
  /** The latest state of each finding, by kind of failure. */
  readonly findings = new Map<string, SearchFinding>();
  /** The findings whose minimization has started. */
  readonly #minimized = new Set<string>();
  readonly #controls = new Map<string, Record<keyof ReproductionCount, number>>();
  readonly #plan: SearchPlan;
  readonly #steps: SearchSteps<void>;
  #last: ScheduledRun | undefined;
  #next: IteratorResult<FaultSchedule, void>;

  constructor(plan: SearchPlan) {
    this.#plan = plan;
    this.#steps = this.#search();
    this.#next = this.#steps.next();
  }

  /** The schedule of the next run, or undefined if the search is finished. */
  get next(): FaultSchedule | undefined {
    return this.#next.done === true ? undefined : this.#next.value;
  }

  /** True if the previous run may have damaged or changed the network, or the next run needs another one. */
  get needsNewNetwork(): boolean {
    if (this.#last === undefined) return false;
    const { seen, schedule } = this.#last;
    const isIntact = seen.conclusive && seen.broken.length === 0 && !schedule.hasActions;
    return !isIntact || networkKey(schedule) !== networkKey(this.next ?? schedule);
  }

  /** Records the result of running the schedule in {@link next}. */
  add(result: SearchRun): void {
    this.#last = this.next && { ...result, schedule: this.next };
    this.#next = this.#steps.next(result);
    for (const { run, schedule, seen } of this.pastRuns.runs) {
      for (const { what, text } of seen.broken) {
        // New findings are recorded immediately, before their minimization starts.
        if (this.findings.has(what)) continue;
        this.findings.set(what, { what, text, run, schedule, counted: this.pastRuns.count(schedule, what) });
      }
    }
  }

  *#search(): SearchSteps<void> {
    const random = createSeededRandom(this.#plan.seed);
    const { pastRuns, findings } = this;
    for (;;) {
      const open = this.#nextToMinimize();
      if (open !== undefined) {
        this.#minimized.add(open.what);
        const report = (finding: SearchFinding) => void findings.set(finding.what, finding);
        yield* new ScheduleMinimizer(open.what, this.#plan, pastRuns, report).minimize(open.sight);
        yield* this.#runControls(findings.get(open.what) as SearchFinding);
        continue;
      }
      const schedule = generateSchedule(this.#plan, pastRuns, random);
      const isOver = pastRuns.spentMs + schedule.measureMs + pastRuns.overheadMs > this.#plan.forMs;
      const isEmpty = schedule.faults.length === 0 && schedule.upgrade === undefined;
      if (isEmpty || (isOver && pastRuns.runs.length > 0)) return;
      pastRuns.add(schedule, yield schedule);
    }
  }

  /**
   * Runs the schedule of a finding on each version alone, and against the study's control. These runs are not part of the
   * history, so they use none of the search's time and their failures are not findings.
   */
  *#runControls(finding: SearchFinding): SearchSteps<void> {
    const { hasControl, recoverMs } = this.#plan;
    const { schedule, counted } = finding;
    // A minimized run can be too short to show that the control recovers.
    const fixed: FaultSchedule = { ...schedule, measureMs: schedule.measureMs + recoverMs, isControl: true };
    const aloneOn = (alone: "old" | "new"): FaultSchedule => ({ ...schedule, isControl: true, alone });
    const alone = schedule.upgrade && { old: this.#countOf(aloneOn("old")), new: this.#countOf(aloneOn("new")) };
    this.findings.set(finding.what, {
      ...finding,
      ...(alone && { alone }),
      ...(hasControl && { control: this.#countOf(fixed) }),
    });
    // One pass is enough against a failure that occurred in every run.
    for (const version of alone === undefined ? [] : (["old", "new"] as const))
      yield* this.#runControl(aloneOn(version), counted.broke === counted.of ? 1 : controlRuns);
    if (hasControl) yield* this.#runControl(fixed, controlRuns);
  }

  /** Returns the live count of a control's runs. Findings with the same faults share it. */
  #countOf(schedule: FaultSchedule) {
    const key = scheduleKey(schedule.alone === undefined ? schedule : { ...schedule, upgrade: {} });
    const count = this.#controls.get(key) ?? { broke: 0, of: 0, inconclusive: 0 };
    this.#controls.set(key, count);
    return count;
  }

  *#runControl(schedule: FaultSchedule, passes: number): SearchSteps<void> {
    const control = this.#countOf(schedule);
    if (!this.#plan.allows(schedule.faults, schedule)) return;
    while (control.broke === 0 && control.of < passes && control.inconclusive < controlRuns) {
      const result = yield schedule;
      const hasFailed = result.seen.broken.length > 0;
      control.broke += Number(hasFailed);
      control[hasFailed || isFullyConclusive(result) ? "of" : "inconclusive"] += 1;
    }
  }

  /** Returns a finding that has not been minimized yet, with the run that triggered it with the fewest faults. */
  #nextToMinimize() {
    const [first] = this.pastRuns.runs.flatMap(({ seen }) =>
      seen.broken.filter(({ what }) => !this.#minimized.has(what)),
    );
    if (first === undefined) return undefined;
    const { what } = first;
    const failingRuns = this.pastRuns.runs.filter(({ seen }) => seen.broken.some((broken) => broken.what === what));
    const [sight] = failingRuns.sort((a, b) => a.schedule.faults.length - b.schedule.faults.length);
    return sight && { what, sight };
  }
}

/** Returns a deterministic generator of pseudorandom numbers from 0 to 1. */
function createSeededRandom(seed: number): () => number {
  let count = 0;
  return () => {
    count += 1;
    return createHash("sha256").update(`${seed} ${count}`).digest().readUInt32BE() / 2 ** 32;
  };
}
