/** Kinds of a metric's numbers, which decide how bounds are written and resolved; `value` is a number of somebody else's. */
export const metricKinds = ["duration", "ratio", "rate", "count", "value"] as const;
export type MetricKind = (typeof metricKinds)[number];

export const percentileNames = ["p50", "p90", "p95", "p99", "p999", "max"] as const;
export type PercentileName = (typeof percentileNames)[number];

interface RunMetric {
  readonly kind: MetricKind;
  /** Its meaning, for docs/results.md. */
  readonly text: string;
  /** It has a value only where there is a fault or an action. */
  readonly ofFaults?: true;
  /** Smaller values cannot be told from this one when runs are compared. */
  readonly floor?: number;
}

/** Metrics of the whole run, whatever the system; analysis/metrics/run-metrics.ts says how each gets its value. */
const runMetrics: Readonly<Record<string, RunMetric>> = {
  success_ratio: { kind: "ratio", text: "operations that succeeded / operations that were due" },
  achieved_ratio: {
    kind: "ratio",
    text: "successful answers that came in the measure phase / operations that were due in it",
  },
  lost_writes: { kind: "count", text: "acknowledged writes that were read back and that no member had" },
  missing_writes: { kind: "count", text: "those that some members had and others lacked" },
  restarts: { kind: "count", text: "times that a member's program ended by itself" },
  failover: {
    kind: "duration",
    text: "from a fault until writes were served as before; the longest over all faults",
    ofFaults: true,
    floor: 100, // shorter outages are not seen
  },
  gap: {
    kind: "duration",
    text: "longest time during a fault or an action in which no operation succeeded, or no write although some were due",
    ofFaults: true,
    floor: 100,
  },
  halt: {
    kind: "duration",
    text: "longest time in which writes were due and none was acknowledged; 0 if shorter than 5 s or than five times the usual wait",
    floor: 5_000,
  },
  persisted_ratio: {
    kind: "ratio",
    text: "acknowledged writes that showed at the member that acknowledged them / all of them; `writes.persisted_ratio` / all answered writes",
  },
  replicated_ratio: { kind: "ratio", text: "acknowledged writes that every member had by the deadline / all of them" },
  linearizable: { kind: "ratio", text: "keys whose reads fit their writes / keys that were read; warm-up included" },
};

/** Metrics and what they are, for docs/results.md. */
export const metricTexts: Readonly<Record<string, string>> = {
  "<operation>.latency": "from when the operation was due until its answer",
  "<operation>.inclusion": "the same until the driver saw a block with it",
  "<operation>.rate": "successful answers that came in the measure phase, per second, whenever they were due",
  "replication.<percentile>":
    "from the acknowledgement until all members had the write; `replication.majority`: most of them, `replication.<member>`: one",
  "writes[.<member>].…": "the same figures of all writes together, or of those that one member answered",
  "writes.balance": "lowest rate of a member / the highest",
  ...Object.fromEntries(Object.entries(runMetrics).map(([name, { text }]) => [name, text])),
};

/** The definition of a metric of the whole run that every system can have. */
export const runMetricOf = (name: string): RunMetric | undefined =>
  Object.hasOwn(runMetrics, name) ? runMetrics[name] : undefined;

/** A metric of the whole run that one system has and others have not. */
export interface SystemMetric {
  readonly kind: MetricKind;
  /** The key of `workload.parameters` that asks for it, where one does. */
  readonly parameter?: string;
  /** It has a value only where the load has one of these operations; always when absent. */
  readonly operations?: readonly string[];
  /** It has a value only where there is a fault or an action. */
  readonly ofFaults?: true;
  /**
   * Way to make one value of the measurements of all workers: their sum, the smallest or the largest; the parts of all by
   * the wholes of all; or the sum for each member, and of these the least.
   */
  readonly merge: "sum" | "smallest" | "largest" | "share" | "least-member";
  /** Parts of the network it is measured for as well, `<name>.<scope>`, and pairs of them, `<name>.<scope>.<scope>`. */
  readonly scopes?: readonly string[];
  /** The parts that the first and the second scope of a pair have, as verbs; the report then draws pairs as a matrix. */
  readonly pairs?: readonly [by: string, to: string];
  /**
   * The way that is better in a comparison of runs, where its kind does not say: a count is not of things lost, or a ratio
   * is better when lower. Changes are then shares of the baseline.
   */
  readonly better?: "lower" | "higher";
  /** Smallest change that matters in a comparison, as a share of the baseline; only with `better`. @default 0.05 */
  readonly threshold?: number;
  /** A run below this is warned about, with the remedy. */
  readonly expected?: { readonly min: number; readonly fix: string };
}

/** The parts of a system's definition that its metrics follow from. */
export interface MeasuredSystem {
  /** Operations its connector offers; none where experiments describe their own. */
  readonly operations: readonly string[];
  /** Metrics of the whole run that only this system has, by name. */
  readonly metrics: Readonly<Record<string, SystemMetric>>;
  /**
   * Times of an operation besides its latency, by name, with the operations that have them: `inclusion` stands for the
   * metrics `<operation>.inclusion.<percentile>`.
   */
  readonly times: Readonly<Record<string, readonly string[]>>;
  /**
   * It promises that operations on a key seem to take effect one after the other, each between its call and its answer. Then
   * every run is checked for it: its connector tells keys and values, and gives each worker keys of its own, since only the
   * times of one worker are by one clock. The metric `linearizable` is the share of keys that kept the promise, in the whole
   * run. Absent: no such promise.
   */
  readonly linearizable?: true;
  /**
   * The operations that these metrics judge: writes that are read back, and read back from each member; reads that are promised
   * the latest value; and writes that members' feeds tell of. With none of them the system cannot be measured for it. Absent: any
   * operation, or any write; for `missing_writes` those of `lost_writes`.
   */
  readonly judged?: Readonly<
    Partial<Record<"lost_writes" | "missing_writes" | "linearizable" | "replication", readonly string[]>>
  >;
}

/** A metric's name, taken apart. */
export interface Metric {
  readonly kind: MetricKind;
  /** An operation, `writes`, `replication`, or the name of a metric of the whole run. */
  readonly subject: string;
  /** It has a value only where replication is observed. */
  readonly isReplication: boolean;
  /** Ordinal of the one member that it is of. */
  readonly member?: number | undefined;
  /** The quantity that is measured of an operation or of writes: `rate`, `success_ratio`, `latency`, or another time. */
  readonly measure?: string | undefined;
  readonly percentile?: PercentileName | undefined;
  /** The definition of a metric that only this system has. */
  readonly own?: SystemMetric | undefined;
  /** Parts of the network that a metric of the system's own is of. */
  readonly scopes: readonly string[];
  /** Name of the stages of the load that it is of. */
  readonly stage?: string;
}

/** Name of a metric, or of an expression, where only the stages of this name are judged. */
export const inStage = (metric: string, stage: string): string => `${metric} during ${stage}`;

/** Takes the name of a metric apart; undefined where the system has no such metric. */
export function parseMetric(name: string, system: MeasuredSystem): Metric | undefined {
  const [whole = name, stage] = name.split(" during ");
  const metric = runMetric(whole, system) ?? partMetric(whole, system);
  if (stage === undefined || metric === undefined) return metric;
  const { subject, measure = "", isReplication } = metric;
  const hasStages = subject === "success_ratio" || (!isReplication && stagedMeasures.includes(measure));
  return hasStages ? { ...metric, stage } : undefined;
}

/** Measures of an operation that are known of each single one. */
const stagedMeasures = ["latency", "rate", "success_ratio"];

/** Names of the general metrics of the whole run that a system can have. */
const generalNames = ({ linearizable }: MeasuredSystem): string[] =>
  Object.keys(runMetrics).filter((name) => name !== "linearizable" || linearizable);

const isOfReplication = (name: string): boolean => name === "persisted_ratio" || name === "replicated_ratio";

/** A metric of the whole run; those of one system can be of parts of the network. */
function runMetric(name: string, system: MeasuredSystem): Metric | undefined {
  const [subject = "", ...scopes] = name.split(".");
  const own = Object.hasOwn(system.metrics, subject) ? system.metrics[subject] : undefined;
  const kind = own?.kind ?? (generalNames(system).includes(subject) ? runMetricOf(subject)?.kind : undefined);
  const isReplication = isOfReplication(subject);
  return kind !== undefined && scopes.length <= 2 && scopes.every((scope) => own?.scopes?.includes(scope))
    ? { kind, subject, isReplication, own, scopes }
    : undefined;
}

const partForm = new RegExp(
  `^(?<subject>[^.]+)(\\.(?<ordinal>0|[1-9]\\d{0,3}))?(\\.(?<measure>\\w+))??(\\.(?<last>${percentileNames.join("|")}))?$`,
);

/**
 * A metric of an operation, of writes or of their replication.
 *
 * - `<operation>.rate` is answered well per second; `<operation>.latency.<percentile>` counts from the intended send time.
 * - `replication[.<majority|ordinal>].<percentile>`: time from a write's acknowledgement until it shows at every member, at a
 *   majority or at one member.
 * - `writes[.<ordinal>].…`: all writes together, or those that one member answered. Their `persisted_ratio` is of all that
 *   were answered, well or badly; `writes.balance` is the lowest rate of a member by the highest.
 */
function partMetric(name: string, { operations, times }: MeasuredSystem): Metric | undefined {
  const { subject = "", ordinal, measure = "", last } = partForm.exec(name)?.groups ?? {};
  const percentile = percentileNames.find((known) => known === last);
  const isOfAll = ordinal === undefined;
  const isReplicationTime = percentile !== undefined && (measure === "" || (measure === "majority" && isOfAll));
  const isOfWrites =
    percentile === undefined
      ? ["rate", "success_ratio", "persisted_ratio"].includes(measure) || (measure === "balance" && isOfAll)
      : measure === "latency";
  const isReplication = (subject === "replication" && isReplicationTime) || (subject === "writes" && isOfWrites);
  const measures = percentile === undefined ? ["rate", "success_ratio"] : ["latency", ...timesOf(subject, times)];
  if (!isReplication && !(isOfAll && operations.includes(subject) && measures.includes(measure))) {
    return undefined;
  }
  const kind = percentile !== undefined ? "duration" : measure === "rate" ? "rate" : "ratio";
  const member = isOfAll ? undefined : Number(ordinal);
  return { kind, subject, isReplication, member, measure, percentile, scopes: [] };
}

/** Names of the times that an operation has besides its latency. */
const timesOf = (operation: string, times: MeasuredSystem["times"]): string[] =>
  Object.keys(times).filter((time) => times[time]?.includes(operation));

/** Names of all metrics of the whole run. */
export const runMetricNames = (system: MeasuredSystem): string[] => [
  ...new Set([...generalNames(system), ...Object.keys(system.metrics)]),
];

/** Every metric that a system can be measured for, written short, for messages. */
export function metricForms(system: MeasuredSystem): string[] {
  const { operations, judged = {} } = system;
  const isFollowed = judged.replication?.length !== 0;
  const { lost_writes, missing_writes = lost_writes } = judged;
  const impossible = new Set(
    Object.entries({ lost_writes, missing_writes }).flatMap(([name, of]) => (of?.length === 0 ? name : [])),
  );
  const general = generalNames(system).filter(
    (name) => (isFollowed || !isOfReplication(name)) && !impossible.has(name),
  );
  const operation = `<${operations.join("|")}>`;
  const times = { latency: operations, ...system.times };
  return [
    ...general,
    ...Object.entries(system.metrics).map(([name, { scopes }]) => {
      const scope = scopes?.every((one) => /^\d+$/.test(one)) ? "ordinal" : scopes?.join("|");
      return scope === undefined ? name : `${name}[.<${scope}>[.<${scope}>]]`;
    }),
    `${operation}.success_ratio`,
    `${operation}.rate`,
    ...Object.entries(times).map(([name, of]) => `<${of.join("|")}>.${name}.<${percentileNames.join("|")}>`),
    ...(isFollowed
      ? [
          `replication[.<majority|ordinal>].<${percentileNames.join("|")}>`,
          `writes[.<ordinal>].<rate|success_ratio|persisted_ratio|latency.<${percentileNames.join("|")}>>`,
          "writes.balance",
        ]
      : []),
  ];
}
