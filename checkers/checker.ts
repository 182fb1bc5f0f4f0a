import type { Judgement } from "../analysis/checkers/judgement.ts";
import type { JudgingChecker, RecordedRun } from "../analysis/checkers/recorded-run.ts";
import type { ObservationStorage } from "../analysis/checkers/stored-observations.ts";
import type { Awaitable, CheckerDefinition } from "../schema/checkers/definition.ts";
import type { ExperimentRules } from "../schema/checkers/experiment-rules.ts";
import type { Recorder, RecordingChecker, Worker } from "../workloads/core/recorder.ts";

/**
 * Checks properties of a network in every run of the systems that it applies to.
 *
 * Each property ends as held, violated or unknown, and it is unknown unless the checker returns evidence. A violation fails the run
 * even on a busy machine, and an unknown property makes the run invalid. The fault search uses the same results.
 *
 * @typeParam Observations The data that one worker records.
 */
export interface Checker<Observations = unknown> extends CheckerDefinition {
  /** Starts recording in one worker, before the load. A checker that needs only the log of operations omits it. */
  record?(worker: Worker): Awaitable<Recorder<Observations>>;
  /** Judges a complete run. An exception makes the run invalid. */
  judge(run: RecordedRun<Observations>): Awaitable<Judgement>;
}

/**
 * A {@link Checker} that may also use hooks that are not part of the stable API. Every `Checker` satisfies this interface, and the
 * driver and the analysis call both in the same way. See docs/decisions/0033-checkers-are-registered-by-entry-points.md.
 */
export interface BuiltInChecker<Observations = unknown>
  extends ExperimentRules,
    RecordingChecker,
    ObservationStorage<Observations>,
    JudgingChecker<Observations> {}
