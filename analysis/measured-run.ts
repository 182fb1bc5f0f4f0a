import type { Experiment } from "../schema/experiment.ts";
import type { LogLine } from "../schema/log-lines.ts";
import type { Objective } from "../schema/objectives.ts";
import type { MetricsFile } from "../schema/observed.ts";
import type { ConductorResult } from "../schema/results.ts";
import type { RunSpec } from "../schema/run.ts";
import type { Histories } from "./history/check.ts";
import type { FaultEffect } from "./metrics/effects.ts";
import type { RunFailover } from "./metrics/failover.ts";
import type { Halt } from "./metrics/halt.ts";
import type { OperationTotals } from "./metrics/merge.ts";
import type { Replication } from "./metrics/replication.ts";
import type { Writes } from "./metrics/writes.ts";
import type { MatchingLines } from "./results/log-lines.ts";
import type { WorkerData } from "./results/read.ts";

/** A run's specification and the conductor's record: enough to see that everybody took part. */
export interface Protocol {
  readonly spec: RunSpec;
  readonly conductor: ConductorResult;
}

/** A run whose every file is whole, as measured. */
export interface MeasuredRun extends Protocol {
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
  /** Null where replication was not observed. */
  readonly replication: Replication | null;
  /** Null where the system does not promise linearizability. */
  readonly histories: Histories | null;
  /** Null where replication was not observed, or nothing was to be written. */
  readonly writes: Writes | null;
}

/** A run with what its checks and objectives judge. */
export interface WholeRun extends MeasuredRun {
  /** Value by metric, in its unit; one without a value is absent. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Metrics without a value because it was worse than could be measured, such as a failover without end. */
  readonly unbounded: readonly string[];
  /** Noise floor by metric, in its unit; see noise.ts. */
  readonly noise: Readonly<Record<string, number>>;
}
