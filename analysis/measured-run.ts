import type { BuiltInViolationKind, RegisteredChecker } from "../schema/checkers/definition.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { LogLine } from "../schema/logs/log-format.ts";
import type { Objective } from "../schema/objectives/objectives.ts";
import type { NodeIncident } from "../schema/results/node-incidents.ts";
import type { ConductorResult } from "../schema/results/run-files.ts";
import type { PropertyResult } from "../schema/results/summary.ts";
import type { MetricsFile } from "../schema/results/telemetry-files.ts";
import type { RunSpec } from "../schema/run/spec.ts";
import type { BuiltInJudgement, Violation } from "./checkers/judgement.ts";
import type { Crash } from "./damage/crashes.ts";
import type { RunFailover } from "./metrics/failover.ts";
import type { FaultEffect } from "./metrics/fault-effects.ts";
import type { Halt } from "./metrics/longest-halt.ts";
import type { OperationTotals } from "./metrics/merge-workers.ts";
import type { MatchingLines } from "./results/log-lines.ts";
import type { WorkerData } from "./results/read-run.ts";

/** A run's specification and the conductor's record, which suffice to verify that the run was executed as planned. */
export interface RunExecution {
  readonly spec: RunSpec;
  readonly conductor: ConductorResult;
}

/** A run with intact result files, and the measurements derived from them. */
export interface MeasuredRun extends RunExecution {
  readonly folder: string;
  readonly experiment: Experiment;
  readonly objectives: readonly Objective[];
  readonly workers: readonly WorkerData[];
  /** The Prometheus series. Null if Prometheus was not queried or did not respond. */
  readonly observed: MetricsFile | null;
  /** The member log lines that match the log objectives. */
  readonly logged: readonly MatchingLines[];
  /** The first log lines in which a shell or a supervisor reports a crash. */
  readonly crashReports: readonly LogLine[];
  /** The exits that the experiment did not ask for, in order. */
  readonly crashes: readonly Crash[];
  /** The crashes that fail the run however busy the machine was. */
  readonly certainCrashes: readonly Crash[];
  /** The failures of nodes that hosted pods of the experiment. */
  readonly nodeIncidents: readonly NodeIncident[];
  /** The start of the run, in epoch milliseconds on the conductor's clock. */
  readonly startAtMs: number;
  /** The start of the measure phase, in epoch milliseconds on the conductor's clock. */
  readonly measureFromMs: number;
  readonly totals: ReadonlyMap<string, OperationTotals>;
  /** The failover of each fault, in the order of `conductor.faults`. */
  readonly failovers: readonly RunFailover[];
  /**
   * The effect of each fault, in the order of `conductor.faults`. Null if the fault was never injected or its end was
   * not observed.
   */
  readonly effects: readonly (FaultEffect | null)[];
  /** The longest write halt, or undefined if there was none. */
  readonly halt: Halt | undefined;
  /** All write halts, in chronological order. */
  readonly writeHalts?: readonly Halt[];
}

/** A measured run with the checker outcomes and metrics that validity checks and objectives evaluate. */
export interface CompleteRun extends MeasuredRun {
  readonly checked: readonly CheckerOutcome[];
  /** The value of each metric, in the metric's unit. Metrics without a value are absent. */
  readonly metrics: Readonly<Record<string, number>>;
  /** The metrics that were too bad to be measured, such as a failover that never completed. */
  readonly unbounded: readonly string[];
  /** The metrics without a value because the run had nothing to measure, such as `lost_writes` without a write. */
  readonly unmeasured: readonly string[];
  /** The noise floor of each metric, in the metric's unit. See metrics/noise.ts. */
  readonly noise: Readonly<Record<string, number>>;
}

/** The judgement of one checker, after the objectives and waivers of the experiment were applied. */
export interface CheckerOutcome {
  readonly checker: Pick<RegisteredChecker, "name" | "title" | "check" | "metrics">;
  /** The checker's judgement. Its `unknown` list has an entry for every unknown property, except waived ones. */
  readonly judgement: BuiltInJudgement;
  readonly violations: readonly JudgedViolation[];
  readonly properties: readonly PropertyResult[];
}

export interface JudgedViolation extends Violation {
  readonly rule: BuiltInViolationKind;
  readonly property: string;
  /** True if an objective allows the violation, or its property is waived. */
  readonly isAllowed: boolean;
}
