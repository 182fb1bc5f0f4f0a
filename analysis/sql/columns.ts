import { eventColumns } from "../../schema/results/run-files.ts";
import { builtInSystems, systems } from "../../schema/systems/index.ts";
import type { ResultTable } from "../../schema/systems/system.ts";
import { observationStorages } from "../checkers/stored-observations.ts";

export interface DescribedColumn {
  readonly name: string;
  readonly type: string;
  readonly description: string;
}

/** A column of a table that `orrery sql` offers. */
export interface SqlColumn extends DescribedColumn {
  readonly type: "BIGINT" | "INTEGER" | "DOUBLE" | "VARCHAR" | "BOOLEAN" | "TIMESTAMP";
}

const run: SqlColumn = { name: "run", type: "VARCHAR", description: "run id" };
const worker: SqlColumn = { name: "worker", type: "INTEGER", description: "index of the worker" };
const column = (name: string, type: SqlColumn["type"], description: string): SqlColumn => ({ name, type, description });

/** Converts the column types of a Parquet file to DuckDB types. */
const fromParquet = (columns: readonly DescribedColumn[]) =>
  columns.map(({ name, type, description }) => column(name, duckTypes[type] ?? "VARCHAR", description));

const duckTypes: Readonly<Record<string, SqlColumn["type"]>> = {
  INT32: "INTEGER",
  INT64: "BIGINT",
  DOUBLE: "DOUBLE",
  TIMESTAMP: "TIMESTAMP",
};

interface SqlTable {
  readonly description: string;
  readonly columns: readonly SqlColumn[];
}

/** The tables that checkers and individual systems define, with the columns of their files. */
export const systemTables = (): Readonly<Record<string, ResultTable>> =>
  Object.assign(
    {},
    ...[...observationStorages(), ...builtInSystems.map((name) => systems[name])].map(({ tables }) => tables),
  );

const toSqlTableEntry = ([name, { description, columns }]: [string, ResultTable]): [string, SqlTable] => [
  name,
  { description: `${description} (\`workers/<i>/${name}.parquet\`)`, columns: [run, ...fromParquet(columns)] },
];

/** All tables of `orrery sql`. Times that end in `_us` are in epoch microseconds on the conductor's clock. */
export const sqlTables = (): Readonly<Record<string, SqlTable>> => ({
  runs: {
    description: "One row per run.",
    columns: [
      run,
      column("experiment", "VARCHAR", "name of the experiment"),
      column("system", "VARCHAR", "system under test"),
      column("seed", "BIGINT", "root of every random choice"),
      column("workers", "INTEGER", "driver workers"),
      column("arrival", "VARCHAR", "open or closed"),
      column("started_us", "BIGINT", "shared start of the warm-up"),
      column("measure_from_us", "BIGINT", "start of the measure phase"),
      column("measure_to_us", "BIGINT", "its end, exclusive"),
    ],
  },
  events: {
    description: "One row per operation, warm-up included (`workers/<i>/events.parquet`).",
    columns: [
      run,
      ...fromParquet(eventColumns),
      column("latency_us", "BIGINT", "completed_us - intended_us: the latency that a user sees"),
      column("service_us", "BIGINT", "completed_us - sent_us: what a driver that waits for answers would report"),
    ],
  },
  recovery_events: {
    description:
      "One row per operation of the recovery phase, which counts toward no metric (`workers/<i>/recovery_events.parquet`).",
    columns: [run, ...fromParquet(eventColumns)],
  },
  workers: {
    description: "One row per worker: its location, clock and health in the measure phase.",
    columns: [
      run,
      worker,
      column("pod", "VARCHAR", "its pod"),
      column("node", "VARCHAR", "where the pod ran"),
      column("clock_offset_ms", "DOUBLE", "its clock minus the conductor's"),
      column("clock_round_trip_ms", "DOUBLE", "round trip of that exchange; the offset is known to half of it"),
      column("clock_drift_ms", "DOUBLE", "change of the offset until after the measure phase; null if not measured"),
      column("event_loop_delay_p99_ms", "DOUBLE", "event loop delay, p99"),
      column("lateness_p99_ms", "DOUBLE", "actual minus intended send time, p99"),
      column("cpu_used_s", "DOUBLE", "CPU time; null where the cgroup cannot be read"),
      column("cpu_throttled_s", "DOUBLE", "time it was throttled by its CPU limit"),
      column("cpu_limit_cores", "DOUBLE", "CPU limit; null without one"),
      column("max_in_flight", "INTEGER", "most operations in flight at once"),
      column("lost_writes", "INTEGER", "acknowledged writes found lost; null where writes are not read back"),
      column(
        "missing_writes",
        "INTEGER",
        "acknowledged writes that only some members lack; null if members are not read individually",
      ),
    ],
  },
  operations: {
    description: "One row per worker and operation: counters of the measure phase.",
    columns: [
      run,
      worker,
      column("operation", "VARCHAR", "operation name"),
      column("offered", "BIGINT", "due in the measure phase"),
      column("sent", "BIGINT", "sent"),
      column("succeeded", "BIGINT", "successful operations"),
      column("failed", "BIGINT", "failed operations, including timeouts"),
      column("dropped", "BIGINT", "never sent: too many were in flight"),
    ],
  },
  faults: {
    description: "One row per fault and affected member; member columns are null if the fault hit links or no member.",
    columns: [
      run,
      column("fault", "INTEGER", "index in the experiment"),
      column("kind", "VARCHAR", "kind of fault"),
      column("planned_us", "BIGINT", "planned injection time"),
      column("acted_us", "BIGINT", "actual injection time; null if it was not injected"),
      column("applied", "BOOLEAN", "true if there is evidence that the fault took effect"),
      column("pod", "VARCHAR", "member that was hit"),
      column("ordinal", "INTEGER", "its ordinal"),
      column("role", "VARCHAR", "its role at that moment"),
      column("gone_us", "BIGINT", "when its processes had exited"),
      column("ready_us", "BIGINT", "when its replacement was ready"),
      column("links", "INTEGER", "affected links, counted per direction; null for faults that hit members"),
      column("healed_us", "BIGINT", "when these links were restored"),
    ],
  },
  placements: {
    description: "One row per pod of the network; a replacement pod has its own row.",
    columns: [
      run,
      column("pod", "VARCHAR", "name of the pod"),
      column("ordinal", "INTEGER", "ordinal of its member, as in `events.endpoint`; null for other pods"),
      column("node", "VARCHAR", "its node; null if it never got one"),
      column("zone", "VARCHAR", "its zone in `placement.zones`, or else the zone of its node; null without one"),
      column("seen_us", "BIGINT", "when the conductor first saw it"),
      column("gone_us", "BIGINT", "when its deletion began; null if it stayed"),
    ],
  },
  logs: {
    description: "One row per log line of a member (`logs.jsonl`); empty if the run kept no logs.",
    columns: [
      run,
      column(
        "line",
        "INTEGER",
        "position in the file, from 1; it orders the lines of a container that have the same time",
      ),
      column("at_us", "BIGINT", "when it was written, on the clock of the member's node"),
      column("at_s", "DOUBLE", "the same in seconds into the measure phase, as `orrery logs` prints it"),
      column("pod", "VARCHAR", "pod that wrote it"),
      column("container", "VARCHAR", "its container"),
      column("text", "VARCHAR", "the line, without escape sequences and control characters"),
    ],
  },
  series: {
    description: "One row per sample of a Prometheus series (`metrics.json`); empty if Prometheus was not queried.",
    columns: [
      run,
      column("name", "VARCHAR", "name of the series; for an objective or a chart, the expression"),
      column("labels", "VARCHAR", "its labels as JSON"),
      column("pod", "VARCHAR", "the label pod; null without one"),
      column("at_us", "BIGINT", "time of the latest scrape behind it; in older results, when it was evaluated"),
      column("value", "DOUBLE", "the value"),
    ],
  },
  links: {
    description:
      "One row per probed link and interval between two link changes; empty if the experiment changes no links.",
    columns: [
      run,
      column("from_us", "BIGINT", "start of the interval"),
      column("to_us", "BIGINT", "its end"),
      column("faults", "VARCHAR", "comma-separated indexes of the active link faults"),
      column("sender", "VARCHAR", "pod that the link comes from"),
      column("receiver", "VARCHAR", "pod that it goes to"),
      column("changed", "BOOLEAN", "true if the experiment changed the link"),
      column("cut", "BOOLEAN", "true if the link was configured to drop all packets"),
      column("delay_ms", "DOUBLE", "configured delay"),
      column("jitter_ms", "DOUBLE", "configured jitter, in either direction"),
      column("loss", "DOUBLE", "configured share of lost packets"),
      column("duplicate", "DOUBLE", "configured share of duplicated packets"),
      column("reorder", "DOUBLE", "configured share of reordered packets"),
      column("bits_per_second", "DOUBLE", "configured bandwidth; null if unlimited"),
      column("probes_sent", "INTEGER", "probes sent"),
      column("probes_received", "INTEGER", "probes received, without duplicates"),
      column("probes_duplicated", "INTEGER", "duplicate probes received"),
      column(
        "measured_p5_ms",
        "DOUBLE",
        "probe delay, including the clock offset between the nodes; null if no probe arrived",
      ),
      column("measured_p50_ms", "DOUBLE", "the same, median"),
      column("measured_p95_ms", "DOUBLE", "the same, p95"),
      column("measured_bits_per_second", "DOUBLE", "bandwidth; null where it was not measured"),
    ],
  },
  ...Object.fromEntries(Object.entries(systemTables()).map(toSqlTableEntry)),
});
