import type { MetricKind, PercentileName } from "./metric-names.ts";

/** A run-level metric that the connector of one system measures. */
export interface SystemMetric {
  readonly kind: MetricKind;
  /** The key of `workload.parameters` that enables the metric, if it is optional. */
  readonly parameter?: string;
  /** The metric has a value only if the workload includes one of these operations. @default any operation */
  readonly operations?: readonly string[];
  /** The metric has a value only if the run has a fault or an action. */
  readonly ofFaults?: true;
  /**
   * How to combine the measurements of all workers: as their sum, minimum or maximum; as the sum of the numerators divided by the
   * sum of the denominators (`share`); or as the smallest sum per member (`least-member`).
   */
  readonly merge: "sum" | "smallest" | "largest" | "share" | "least-member";
  /** The parts of the network for which the metric is also measured, as `<name>.<scope>` and `<name>.<scope>.<scope>`. */
  readonly scopes?: readonly string[];
  /** Verbs for the roles of the first and the second scope of a pair. If they are set, the report draws the pairs as a matrix. */
  readonly pairs?: readonly [by: string, to: string];
  /**
   * The direction of an improvement, if it differs from the default for the kind, such as for a ratio that is better when lower.
   * Comparisons then express changes as a fraction of the baseline.
   */
  readonly better?: "lower" | "higher";
  /** The smallest relevant change in a comparison, as a fraction of the baseline. Requires `better`. @default 0.05 */
  readonly threshold?: number;
  /** A value below `min` produces a warning with the given remedy. */
  readonly expected?: { readonly min: number; readonly fix: string };
}

/** A run-level metric of Orrery or of a checker. */
export interface MetricDefinition extends Omit<SystemMetric, "merge">, Partial<Pick<SystemMetric, "merge">> {
  /** The meaning of the metric, for the documentation. */
  readonly text: string;
  /** A comparison of runs cannot distinguish smaller values from this one. */
  readonly floor?: number;
  /** Faults do not excuse a missed objective on this duration, so a fault search keeps the objective. */
  readonly holdsDuringFaults?: true;
  /** The metric includes the warm-up. */
  readonly includesWarmup?: true;
  /** The metric is one of the key figures of a run, under this name. With `leads`, it precedes those of the operations. */
  readonly keyFigure?: { readonly name: string; readonly hidesZero?: true; readonly leads?: true };
}

/** The parts of a metric's name, with the definition that the name refers to. */
export interface ParsedMetric {
  readonly kind: MetricKind;
  /** An operation, the subject of a checker's family of metrics, or the name of a run-level metric. */
  readonly subject: string;
  /** The definition, if this is a run-level metric. */
  readonly definition?: Partial<MetricDefinition> | undefined;
  /** The ordinal of the member to which the metric is restricted. */
  readonly member?: number | undefined;
  /** The measured quantity of an operation or of all writes: `rate`, `success_ratio`, `latency`, or another duration. */
  readonly measure?: string | undefined;
  readonly percentile?: PercentileName | undefined;
  /** The definition, if connectors measure the metric. */
  readonly own?: (Partial<MetricDefinition> & Pick<SystemMetric, "kind">) | undefined;
  /** The parts of the network to which a system-specific metric is restricted. */
  readonly scopes: readonly string[];
  /** The name of the load stages to which the metric is restricted. */
  readonly stage?: string;
}
