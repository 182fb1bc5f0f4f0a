import type { BuiltInViolationKind, RegisteredChecker } from "../schema/checkers/definition.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { LogLine } from "../schema/logs/member-logs.ts";
import type { Objective } from "../schema/objectives/objectives.ts";
import type { ConductorResult } from "../schema/results/run-files.ts";
import type { PropertyResult } from "../schema/results/summary.ts";
import type { MetricsFile } from "../schema/results/telemetry-files.ts";
import type { RunSpec } from "../schema/run/spec.ts";
import type { BuiltInJudgement, Violation } from "./checkers/judgement.ts";
import type { RunFailover } from "./metrics/failover.ts";
import type { FaultEffect } from "./metrics/fault-effects.ts";
import type { Halt } from "./metrics/halt.ts";
import type { OperationTotals } from "./metrics/merge-workers.ts";
import type { MatchingLines } from "./results/log-lines.ts";
import type { WorkerData } from "./results/read.ts";

/** A run's specification and the conductor's record: enough to see that everybody took part. */
export interface Protocol {
  readonly spec: RunSpec;
  readonly conductor: ConductorResult;
}

/** A run whose every file is whole, as measured. */
export interface MeasuredRun extends Protocol {
  readonly folder: string;
  readonly experiment: Experiment;
  readonly objectives: readonly Objective[];
  readonly workers: readonly WorkerData[];
  /** Series of Prometheus; null where it was not asked, or did not answer. */
  readonly observed: MetricsFile | null;
  /** Lines of members that objectives count. */
  readonly logged: readonly MatchingLines[];
  /** The first log lines in which a shell or a supervisor reports a crash. */
  readonly crashReports: readonly LogLine[];
  /** ms since 1970 on the conductor's clock. */
  readonly startAtMs: number;
  /** Start of the measure phase, the same way. */
  readonly measureFromMs: number;
  readonly totals: ReadonlyMap<string, OperationTotals>;
  /** By position in `conductor.faults`. */
  readonly failovers: readonly RunFailover[];
  /** By position in `conductor.faults`; null for one that never acted, or of which no end was seen. */
  readonly effects: readonly (FaultEffect | null)[];
  /** Undefined where writes got through all along. */
  readonly halt: Halt | undefined;
}

/** A run with what its checks and objectives judge. */
export interface WholeRun extends MeasuredRun {
  readonly checked: readonly CheckerOutcome[];
  /** Value by metric, in its unit; one without a value is absent. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Metrics without a value because it was worse than could be measured, such as a failover without end. */
  readonly unbounded: readonly string[];
  /** Noise floor by metric, in its unit; see noise.ts. */
  readonly noise: Readonly<Record<string, number>>;
}

/** The judgement of one checker, after the objectives and waivers of the experiment were applied. */
export interface CheckerOutcome {
  readonly checker: Pick<RegisteredChecker, "name" | "title" | "check" | "metrics">;
  /** Its `unknown` has a doubt for every unknown property, and none for a waived one. */
  readonly judgement: BuiltInJudgement;
  readonly violations: readonly JudgedViolation[];
  readonly properties: readonly PropertyResult[];
}

export interface JudgedViolation extends Violation {
  readonly rule: BuiltInViolationKind;
  readonly property: string;
  /** An objective allows the violation, or its property is waived. */
  readonly isAllowed: boolean;
}
