import { createHash } from "node:crypto";
import { drawSchedule, type SearchPlan } from "./generate-schedule.ts";
import { Experience, type Made } from "./history.ts";
import { type Finding, type Runs, Shortening } from "./minimize.ts";
import type { Schedule } from "./schedule.ts";

/**
 * A search for faults that a network does not survive. It depends only on its plan and on the results of its runs, so
 * replaying the results resumes an interrupted search.
 */
export class FaultSearch {
  readonly experience = new Experience();
  /** The latest state of each finding, by kind of failure. */
  readonly findings = new Map<string, Finding>();
  /** The findings whose minimization has started. */
  readonly #lookedFor = new Set<string>();
  readonly #plan: SearchPlan;
  readonly #steps: Runs<void>;
  #next: IteratorResult<Schedule, void>;

  constructor(plan: SearchPlan) {
    this.#plan = plan;
    this.#steps = this.#search();
    this.#next = this.#steps.next();
  }

  /** The schedule of the next run, or undefined if the search is finished. */
  get next(): Schedule | undefined {
    return this.#next.done === true ? undefined : this.#next.value;
  }

  /** Records the result of running the schedule in {@link next}. */
  add(made: Made): void {
    this.#next = this.#steps.next(made);
    for (const { run, schedule, seen } of this.experience.runs) {
      for (const { what, text } of seen.broken) {
        // New findings are recorded immediately, before their minimization starts.
        if (this.findings.has(what)) continue;
        this.findings.set(what, { what, text, run, schedule, counted: this.experience.count(schedule, what) });
      }
    }
  }

  *#search(): Runs<void> {
    const random = randomFrom(this.#plan.seed);
    const { experience, findings } = this;
    for (;;) {
      const open = this.#open();
      if (open !== undefined) {
        this.#lookedFor.add(open.what);
        const report = (finding: Finding) => void findings.set(finding.what, finding);
        yield* new Shortening(open.what, this.#plan, experience, report).from(open.sight);
        continue;
      }
      const schedule = drawSchedule(this.#plan, experience, random);
      const isOver = experience.spentMs + schedule.measureMs + experience.besideLoadMs > this.#plan.forMs;
      if (schedule.faults.length === 0 || (isOver && experience.runs.length > 0)) return;
      experience.add(schedule, yield schedule);
    }
  }

  /** Returns a finding that has not been minimized yet, with the run that triggered it with the fewest faults. */
  #open() {
    const [first] = this.experience.runs.flatMap(({ seen }) =>
      seen.broken.filter(({ what }) => !this.#lookedFor.has(what)),
    );
    if (first === undefined) return undefined;
    const { what } = first;
    const sights = this.experience.runs.filter(({ seen }) => seen.broken.some((broken) => broken.what === what));
    const [sight] = sights.sort((a, b) => a.schedule.faults.length - b.schedule.faults.length);
    return sight && { what, sight };
  }
}

/** Returns a deterministic generator of pseudorandom numbers from 0 to 1. */
function randomFrom(seed: number): () => number {
  let count = 0;
  return () => {
    count += 1;
    return createHash("sha256").update(`${seed} ${count}`).digest().readUInt32BE() / 2 ** 32;
  };
}
