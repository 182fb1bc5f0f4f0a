import { builtInCheckers } from "../../checkers/index.ts";
import { eventColumns } from "../../schema/results.ts";
import { systems } from "../../schema/systems/index.ts";
import type { ResultTable } from "../../schema/systems/system.ts";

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

/** Columns of a parquet file as DuckDB sees them. */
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

const definitions: readonly { readonly tables?: Readonly<Record<string, ResultTable>> }[] = [
  ...builtInCheckers,
  ...Object.values(systems),
];

/** The tables of checkers and of single systems, with the columns of their files. */
export const systemTables: Readonly<Record<string, ResultTable>> = Object.assign(
  {},
  ...definitions.map(({ tables }) => tables),
);

const ofSystem = ([name, { description, columns }]: [string, ResultTable]): [string, SqlTable] => [
  name,
  { description: `${description} (\`workers/<i>/${name}.parquet\`)`, columns: [run, ...fromParquet(columns)] },
];

/** Every table of `orrery sql`. Times ending in `_us` are µs since 1970 on the conductor's clock. */
export const sqlTables: Readonly<Record<string, SqlTable>> = {
  runs: {
    description: "One row a run.",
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
    description: "One row an operation, warm-up included (`workers/<i>/events.parquet`).",
    columns: [
      run,
      ...fromParquet(eventColumns),
      column("latency_us", "BIGINT", "completed_us - intended_us: what a user waited"),
      column("service_us", "BIGINT", "completed_us - sent_us: what a driver that waits for answers would report"),
    ],
  },
  workers: {
    description: "One row a worker: its place, its clock and its own condition in the measure phase.",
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
      column("cpu_throttled_s", "DOUBLE", "time it stood throttled by its CPU limit"),
      column("cpu_limit_cores", "DOUBLE", "CPU limit; null without one"),
      column("max_in_flight", "INTEGER", "most operations under way at once"),
      column("lost_writes", "INTEGER", "acknowledged writes found lost; null where writes are not read back"),
      column(
        "missing_writes",
        "INTEGER",
        "those that only some members lack; null where members are not asked one by one",
      ),
    ],
  },
  operations: {
    description: "One row a worker and operation: counters of the measure phase.",
    columns: [
      run,
      worker,
      column("operation", "VARCHAR", "operation name"),
      column("offered", "BIGINT", "due in the measure phase"),
      column("sent", "BIGINT", "sent"),
      column("succeeded", "BIGINT", "answered well"),
      column("failed", "BIGINT", "answered badly, timed out included"),
      column("dropped", "BIGINT", "never sent: too many were in flight"),
    ],
  },
  faults: {
    description: "One row a fault and member it hit; one with null members when it hit nobody, or links.",
    columns: [
      run,
      column("fault", "INTEGER", "index in the experiment"),
      column("kind", "VARCHAR", "kind of fault"),
      column("planned_us", "BIGINT", "when it was to act"),
      column("acted_us", "BIGINT", "when it acted; null if it did not"),
      column("applied", "BOOLEAN", "what was asked for was seen to have happened"),
      column("pod", "VARCHAR", "member that was hit"),
      column("ordinal", "INTEGER", "its ordinal"),
      column("role", "VARCHAR", "its role at that moment"),
      column("gone_us", "BIGINT", "its processes were gone"),
      column("ready_us", "BIGINT", "its replacement was ready"),
      column("links", "INTEGER", "links that it was on, one way each; null for faults that hit members"),
      column("healed_us", "BIGINT", "these links were as before"),
    ],
  },
  series: {
    description: "One row a value that Prometheus had of a series (`metrics.json`); empty where it was not asked.",
    columns: [
      run,
      column("name", "VARCHAR", "name of the series; of an objective or a chart it is the expression"),
      column("labels", "VARCHAR", "its labels as JSON"),
      column("pod", "VARCHAR", "the label pod; null without one"),
      column("at_us", "BIGINT", "time of the latest scrape behind it; in older results, when it was evaluated"),
      column("value", "DOUBLE", "the value"),
    ],
  },
  links: {
    description:
      "One row a link that probes measured and a stretch between two changes of links; empty where links are left alone.",
    columns: [
      run,
      column("from_us", "BIGINT", "start of the stretch"),
      column("to_us", "BIGINT", "its end"),
      column("faults", "VARCHAR", "faults that were on links then, by index, with commas between them"),
      column("sender", "VARCHAR", "pod that the link comes from"),
      column("receiver", "VARCHAR", "pod that it goes to"),
      column("changed", "BOOLEAN", "something was asked of it"),
      column("cut", "BOOLEAN", "asked for: nothing gets through"),
      column("delay_ms", "DOUBLE", "delay asked for"),
      column("jitter_ms", "DOUBLE", "jitter asked for, to either side"),
      column("loss", "DOUBLE", "share of lost packets asked for"),
      column("duplicate", "DOUBLE", "share of packets to come twice"),
      column("reorder", "DOUBLE", "share of packets to be held back"),
      column("bits_per_second", "DOUBLE", "bandwidth asked for; null for any"),
      column("probes_sent", "INTEGER", "probes sent"),
      column("probes_received", "INTEGER", "probes that came, each once"),
      column("probes_duplicated", "INTEGER", "probes that came again"),
      column(
        "measured_p5_ms",
        "DOUBLE",
        "delay of probes with the difference of both nodes' clocks; null when none came",
      ),
      column("measured_p50_ms", "DOUBLE", "the same, median"),
      column("measured_p95_ms", "DOUBLE", "the same, p95"),
      column("measured_bits_per_second", "DOUBLE", "bandwidth; null where it was not measured"),
    ],
  },
  ...Object.fromEntries(Object.entries(systemTables).map(ofSystem)),
};
