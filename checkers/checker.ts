import type { MeasuredRun } from "../analysis/measured-run.ts";
import type { Html } from "../analysis/report/html.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { Finding } from "../schema/fixes.ts";
import type { MeasuredSystem, Metric, MetricDefinition } from "../schema/metrics.ts";
import type { WorkerResult } from "../schema/results.ts";
import type { FaultEvidence, Progress, RunSpec } from "../schema/run.ts";
import type { Span, Summary, TextTable } from "../schema/summary.ts";
import type { AnySystem } from "../schema/systems/index.ts";
import type { ResultTable } from "../schema/systems/system.ts";
import type { Clock } from "../workloads/core/clock.ts";
import type { Connector } from "../workloads/core/connector.ts";
import type { Completed } from "../workloads/core/load.ts";

type Awaitable<Value> = Value | Promise<Value>;

/**
 * A property that Orrery checks in every run of the systems that the checker applies to.
 *
 * The same rules apply to all checkers: a violation fails the run even on a busy machine, a result that the checker could not judge
 * makes the run invalid, and the fault search treats every violation as a finding.
 *
 * @typeParam Observations The data that one worker records.
 */
export interface Checker<Observations = unknown> {
  /** Lowercase letters, digits and dashes. */
  readonly name: string;
  /** The heading of the checker's section in the report. */
  readonly title: string;
  /** The metrics that objectives can use, by name. */
  readonly metrics: Readonly<Record<string, MetricDefinition>>;
  /** The kinds of violations that `judge` can return. The fault search names a finding and its file after the kind. */
  readonly violations?: Readonly<Record<string, ViolationKind>>;
  /** Selects the systems to check. @default all systems */
  appliesTo?(system: MeasuredSystem): boolean;
  /** Starts recording in one worker, before the load. A checker that needs only the log of operations omits it. */
  record?(worker: Worker): Awaitable<Recorder<Observations>>;
  /** Judges a complete run. An exception makes the run invalid. */
  judge(run: RecordedRun<Observations>): Awaitable<Judgement>;
}

/** A kind of violation, defined by the bound that it breaks. An objective on the same metric replaces that bound. */
export interface ViolationKind {
  /** One sentence for the conclusion of a failed run. */
  readonly description: string;
  readonly metric: string;
  readonly min?: number;
  readonly max?: number;
  /** No objective can allow the violation. */
  readonly strict?: true;
}

/** The worker in which a recorder runs. */
export interface Worker {
  readonly spec: RunSpec;
  readonly index: number;
  /** Aborts when the run is stopped early. */
  readonly stop: AbortSignal;
}

/** Collects the observations of one worker. */
export interface Recorder<Observations = unknown> {
  /** Receives every operation that has ended. It runs on the path of the load, so it must be fast. */
  completed?(operation: Completed, isMeasured: boolean): void;
  /** Waits for the network or queries it, after the cool-down. */
  afterLoad?(): Promise<void>;
  finish(): Awaitable<Recording<Observations>>;
}

/** The data that a worker delivers for one checker. */
export interface Recording<Observations = unknown> {
  /** Any value that JSON can represent. */
  readonly observations: Observations;
}

/** An operation in the log of a run. Times are milliseconds since 1970 on the conductor's clock. */
export interface RecordedOperation {
  readonly name: string;
  readonly ok: boolean;
  /** `ok`, or the error code. */
  readonly outcome: string;
  /** The ordinal of the member that answered last, or -1. */
  readonly endpoint: number;
  /** True if the operation was due in the measure phase. */
  readonly measured: boolean;
  readonly intendedMs: number;
  readonly completedMs: number;
}

/** A run whose files are all present and intact. */
export interface RecordedRun<Observations = unknown> {
  readonly spec: RunSpec;
  readonly experiment: Experiment;
  /** The start of the measure phase, in milliseconds since 1970 on the conductor's clock. */
  readonly measureFromMs: number;
  readonly faults: readonly FaultEvidence[];
  /** The observations of each worker. */
  readonly observations: readonly Observations[];
  /** Returns the operations of all workers, including the warm-up, worker by worker. */
  operations(): Iterable<RecordedOperation>;
}

/** The result of a checker for one run. */
export interface Judgement {
  /** Values by metric name, in milliseconds, per second, or as a ratio or count. */
  readonly metrics: Readonly<Record<string, number>>;
  readonly violations?: readonly Violation[];
  /** Reasons why the checker could not judge the run. */
  readonly unknown?: readonly Doubt[];
  /** Doubts that do not affect the verdict. */
  readonly warnings?: readonly Doubt[];
  /** A sentence that states how much was checked, for the list of validity checks. */
  readonly coverage: string;
  /** A clause for the conclusion of the run, such as `of 637 acknowledged writes, none was lost`. */
  readonly text?: string;
  /** Tables for the terminal and the reports. */
  readonly tables?: readonly TextTable[];
  /** Draws the checker's section of the HTML report, or omits it with null. @default the text, the violations and the tables */
  section?(summary: Summary): Html | null;
}

/** Evidence that the network broke a property. */
export interface Violation {
  /** A key of the checker's `violations`. */
  readonly kind: string;
  readonly text: string;
  /** A clause that completes "the run failed because". @default the metric and its value */
  readonly cause?: string;
  /** Milliseconds into the measure phase. The fault search tries the faults before that time first. */
  readonly atMs?: number;
  readonly proof?: TextTable;
  /** The operations that prove the violation, for the timeline of the fault search. */
  readonly operations?: readonly Span[];
}

/** A problem with the evidence, and its remedy. */
export interface Doubt {
  readonly text: string;
  readonly fix: string;
  /** The name of the check that reports the problem. @default the checker's own check */
  readonly check?: string;
}

/**
 * A checker that comes with Orrery. It can also use internal parts of the driver and the analysis, validate experiment files, and
 * store its observations in a format of its own.
 */
export interface BuiltInChecker<Observations = unknown>
  extends Omit<Checker<Observations>, "record" | "judge">,
    ExperimentRules {
  /** The checker's entry in the list of validity checks, or null for none. @default its name and title */
  readonly check?: { readonly name: string; readonly title: string } | null;
  /** The tables that recorders deliver as `workers/<i>/<name>.parquet`, for `orrery sql`. */
  readonly tables?: Readonly<Record<string, ResultTable>>;
  record?(worker: DriverWorker): Awaitable<BuiltInRecorder | undefined>;
  /** For a checker whose judgement has `progress`: the name of the search's finding, and the metric that bounds a stall. */
  readonly stall?: {
    readonly finding: string;
    readonly metric: string;
    /** Returns how long the recorder waits for progress after the load. */
    waitMs(experiment: Experiment, system: AnySystem): number;
  };
  /** Reads the observations of one worker from its files. */
  read?(files: WorkerFiles): Promise<Observations>;
  /** Returns undefined if the run has nothing to check. */
  judge(run: AnalyzedRun<Observations>): Awaitable<BuiltInJudgement | undefined>;
}

/** The parts of a built-in checker that apply to experiment files. */
interface ExperimentRules {
  /** Metrics whose names have variable parts: their parser, their short forms for messages, and their descriptions. */
  readonly metricFamily?: {
    parse(name: string, system: MeasuredSystem): Omit<Metric, "checker"> | undefined;
    readonly forms: readonly string[];
    readonly texts: Readonly<Record<string, string>>;
  };
  /** Returns the operations that a metric judges. @default the system's `judged` entry for the metric, or all operations */
  judgedOperations?(metric: Metric, system: MeasuredSystem): readonly string[] | undefined;
  /** Returns the number of operations that an objective needs, given the number that the load is expected to have. */
  operationsNeeded?(expected: number, experiment: Experiment): number;
  /** Explains why no run of the experiment could judge an objective. `place` is the path of the objective. */
  objectiveProblem?(metric: Metric, place: string, experiment: Experiment, system: AnySystem): Advice | undefined;
  /** Explains why `orrery compare` shows a metric without judging it, unless the user asks for that metric. */
  whyNotCompared?(metric: Metric): string | undefined;
  /** Finds settings that conflict with the checker. */
  problems?(experiment: Experiment, system: AnySystem): Finding[];
  /** Returns the checker's fields of the run specification, and the time that its recorder may need after the load. */
  plan?(
    experiment: Experiment,
    system: AnySystem,
  ): { readonly spec: Partial<RunSpec>; readonly afterLoadMs: number } | undefined;
}

type Advice = Pick<Finding, "rule" | "fix">;

/** A worker with the parts of the driver that built-in recorders use. */
export interface DriverWorker extends Worker {
  readonly connector: Connector;
  /** The conductor's clock. */
  readonly clock: Clock;
  /** Aborts when the worker ends for any reason. */
  readonly over: AbortSignal;
  /** Returns the number of operations that never settled. */
  hung(): number;
}

export interface BuiltInRecorder extends Omit<Recorder, "finish"> {
  /** Returns fields for the worker's progress report, about once a second. */
  progress?(): Partial<Progress>;
  finish(): Awaitable<BuiltInRecording>;
}

export interface BuiltInRecording extends Partial<Recording> {
  /** Fields of worker.json. */
  readonly result?: Partial<WorkerResult>;
  /** Writers of further files, by file name. */
  readonly files?: Readonly<Record<string, (path: string) => Promise<void>>>;
}

/** The results of one worker in a run folder. */
export interface WorkerFiles {
  readonly spec: RunSpec;
  readonly result: WorkerResult;
  /** Reads a file of the worker. If the file is missing or changed, or `read` throws, the results count as damaged. */
  read<Content>(name: string, read: (path: string) => Promise<Content>): Promise<Content>;
}

export type AnalyzedRun<Observations = unknown> = RecordedRun<Observations> & MeasuredRun;

export interface BuiltInJudgement extends Judgement {
  /** Explains why a metric has no value, or why its value proves nothing. */
  explain?(metric: string): string | undefined;
  /** The number of events that percentiles are taken over, by the subject of the metric. */
  readonly samples?: Readonly<Record<string, number>>;
  /** When the network made progress, and until when it was watched. `text` completes "... for 20 s". */
  readonly progress?: { readonly timesMs: readonly number[]; readonly untilMs: number; readonly text: string };
  /** Adds the checker's own fields to summary.json. */
  amend?(summary: Summary): Summary;
}
