import type { Progress, RunStatus } from "../../schema/run/conductor-api.ts";
import { RequestError } from "./request-error.ts";
import type { RunState } from "./result-store.ts";

type WorkerState = RunState["workers"][number];

/** The workers of a run: their persisted states, and their latest reports, which a restart of the conductor loses. */
export class RunWorkers {
  readonly #run: string;
  readonly #states: readonly WorkerState[];
  readonly #now: () => number;
  readonly #lastSeenAtMs = new Map<number, number>();
  readonly #progress = new Map<number, Progress>();

  constructor(run: string, states: readonly WorkerState[], now: () => number) {
    this.#run = run;
    this.#states = states;
    this.#now = now;
  }

  /** The indexes of the workers that have not joined. */
  get missing(): number[] {
    return this.#states.flatMap(({ joinedAtMs }, index) => (joinedAtMs === null ? index : []));
  }

  /** The indexes of the workers that have delivered their results. */
  get finished(): number[] {
    return this.#states.flatMap(({ doneAtMs }, index) => (doneAtMs === null ? [] : index));
  }

  get areAllDone(): boolean {
    return this.finished.length === this.#states.length;
  }

  get latestProgress(): Progress[] {
    return [...this.#progress.values()];
  }

  /** @throws RequestError if the run has no such worker */
  require(index: number): WorkerState {
    const worker = this.#states[index];
    if (worker !== undefined) return worker;
    throw new RequestError(
      404,
      `run ${this.#run} has ${this.#states.length} workers, numbered from 0; there is no worker ${index}`,
    );
  }

  markSeen(index: number, progress?: Progress): void {
    this.#lastSeenAtMs.set(index, this.#now());
    if (progress !== undefined) this.#progress.set(index, progress);
  }

  status(): RunStatus["workers"] {
    return this.#states.map(({ joinedAtMs, doneAtMs }, index) => ({
      index,
      joinedAtMs,
      doneAtMs,
      lastSeenAtMs: this.#lastSeenAtMs.get(index) ?? null,
      progress: this.#progress.get(index) ?? null,
    }));
  }
}
