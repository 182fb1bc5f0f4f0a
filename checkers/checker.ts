import type { MeasuredRun } from "../analysis/measured-run.ts";
import type { Html } from "../analysis/report/html/markup.ts";
import type { Finding } from "../schema/advice/fixes.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { MeasuredSystem, Metric, MetricDefinition } from "../schema/objectives/metrics.ts";
import type { WorkerResult } from "../schema/results/run-files.ts";
import type { Span, Summary, TextTable } from "../schema/results/summary.ts";
import type { FaultEvidence, Progress, RunSpec } from "../schema/run/spec.ts";
import type { AnySystem } from "../schema/systems/index.ts";
import type { ResultTable } from "../schema/systems/system.ts";
import type { Clock } from "../workloads/core/clock.ts";
import type { Connector } from "../workloads/core/connector.ts";
import type { Completed } from "../workloads/core/load.ts";

type Awaitable<Value> = Value | Promise<Value>;

/**
 * Checks properties of a network in every run of the systems that it applies to.
 *
 * Each property ends as held, violated or unknown, and it is unknown unless the checker returns evidence. A violation fails the run
 * even on a busy machine, and an unknown property makes the run invalid. The fault search uses the same results.
 *
 * @typeParam Observations The data that one worker records.
 */
export interface Checker<Observations = unknown> {
  /** Lowercase letters, digits and dashes. */
  readonly name: string;
  /** The heading of the checker's section in the report. */
  readonly title: string;
  /**
   * The properties to check, by the name that `waive` uses.
   *
   * @default one property with the checker's name and title, whose evidence is the `coverage` of the judgement
   */
  readonly properties?: Readonly<Record<string, PropertyDefinition>>;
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

/** A statement about the network that a passing run has evidence for. */
export interface PropertyDefinition {
  /** The statement without a period, such as `Members agree on final blocks`. */
  readonly title: string;
}

/** A kind of violation, defined by the bound that it breaks. An objective on the same metric replaces that bound. */
export interface ViolationKind {
  /** One sentence for the conclusion of a failed run. */
  readonly description: string;
  /** The property that is violated. A checker with one property can omit it. */
  readonly property?: string;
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
  /** The evidence for each property that held: how much was observed, and where. A violation or a doubt overrides it. */
  readonly held?: Readonly<Record<string, string>>;
  /** Explains for a property why the design of the experiment cannot show it. The verdict lists it as not checked. */
  readonly notChecked?: Readonly<Record<string, string>>;
  /** The properties that have no meaning for this experiment. The verdict omits them. */
  readonly notApplicable?: readonly string[];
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
  /** A short clause that completes "the run failed because". @default the description of the kind */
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
  /** The property that lacks evidence. @default all properties of the checker */
  readonly property?: string;
  /** The machine was too busy, so another run may have the evidence. */
  readonly machine?: true;
  /** The name of the check that reports the problem. @default the checker's own check */
  readonly check?: string;
}

/**
 * A checker that comes with Orrery. It can also use internal parts of the driver and the analysis, validate experiment files, and
 * store its observations in a format of its own.
 */
export interface BuiltInChecker<Observations = unknown>
  extends Omit<Checker<Observations>, "record" | "judge" | "violations">,
    ExperimentRules {
  readonly violations?: Readonly<Record<string, BuiltInViolationKind>>;
  /** The checker's entry in the list of validity checks, or null for none. @default its name and title */
  readonly check?: { readonly name: string; readonly title: string } | null;
  /** The tables that recorders deliver as `workers/<i>/<name>.parquet`, for `orrery sql`. */
  readonly tables?: Readonly<Record<string, ResultTable>>;
  record?(worker: DriverWorker): Awaitable<BuiltInRecorder | undefined>;
  /** For a checker that watches the recovery beyond the load. The fault search then needs less load after its last fault. */
  readonly stall?: {
    /** Returns how long the recorder waits for progress after the load. */
    waitMs(experiment: Experiment, system: AnySystem): number;
  };
  /** A run of a fault search is inconclusive if a property of this checker was not checked, unless it is waived. */
  readonly isRequiredBySearch?: true;
  /** Returns the properties that a run of the fault search waives, because only other faults than these could show them. */
  waivedInSearch?(system: AnySystem, faults: readonly Readonly<Record<string, unknown>>[]): readonly string[];
  /** Reads the observations of one worker from its files. */
  read?(files: WorkerFiles): Promise<Observations>;
  /** Returns undefined if the run has nothing to check. */
  judge(run: AnalyzedRun<Observations>): Awaitable<BuiltInJudgement | undefined>;
}

/** A kind of violation that may have no metric. Only waiving its property then allows it. */
export type BuiltInViolationKind = Omit<ViolationKind, "metric"> & { readonly metric?: string };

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

export interface BuiltInRecorder extends Omit<Recorder, "afterLoad" | "finish"> {
  /** @param extraMs The unused part of the cool-down, which extends the recorder's own limit for waiting */
  afterLoad?(extraMs?: number): Promise<void>;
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
  /** Replaces the titles of properties with those in the terms of this network. */
  readonly titles?: Readonly<Record<string, string>>;
  /** Explains why a metric has no value, or why its value proves nothing. */
  explain?(metric: string): string | undefined;
  /** The number of events that percentiles are taken over, by the subject of the metric. */
  readonly samples?: Readonly<Record<string, number>>;
  /** Adds the checker's own fields to summary.json. */
  amend?(summary: Summary): Summary;
}
