import { column, type TableColumn } from "./system.ts";

const id = column("id", "INT32", "number of the row");
const createdAt = column("created_at", "TIMESTAMP", "when it was written");

const measurement = (error: string): TableColumn[] => [
  id,
  column("scheduler_id", "INT32", "row of schedulers_ecs"),
  column("node_id", "INT32", "row of nodes_ecs: the member that measured it"),
  column("rt_size", "INT32", "entries of the member's routing table"),
  column("duration", "DOUBLE", "seconds, by the member's clock"),
  column("cid", "STRING", "the record"),
  column("error", "STRING", error, true),
  createdAt,
];

/** The database tables that a run stores in its results. Table and column names match those of parsec. */
export const dhtTables = {
  nodes_ecs: {
    description: "One row for each start of a member of a DHT network.",
    columns: [
      id,
      column("cpu", "INT32", "CPUs it may use"),
      column("memory", "INT32", "its memory, MB"),
      column("peer_id", "STRING", "its peer ID, unchanged by restarts"),
      column("region", "STRING", "where it runs"),
      column("cmd", "STRING", "its command line"),
      column("fleet", "STRING", "its fleet"),
      column("dependencies", "STRING", "versions of its components, as JSON"),
      column("ip_address", "STRING", "address of its HTTP interface"),
      column("server_port", "INT32", "port of its HTTP interface"),
      column("peer_port", "INT32", "port for other members"),
      column("last_heartbeat", "TIMESTAMP", "time of its last heartbeat", true),
      column("offline_since", "TIMESTAMP", "time at which it became unreachable; null while it is reachable", true),
      createdAt,
    ],
  },
  schedulers_ecs: {
    description: "One row for each run on a DHT network.",
    columns: [
      id,
      column("fleets", "STRING", "fleets that it queried, separated by commas"),
      column("dependencies", "STRING", "the program that sent the queries, as JSON"),
      createdAt,
    ],
  },
  provides_ecs: {
    description: "One row for each successful or failed attempt by a member of a DHT network to publish a record.",
    columns: [...measurement("why it failed; null when it did not"), column("step", "STRING", "always `provide`")],
  },
  retrievals_ecs: {
    description: "One row for each lookup of a record in a DHT network.",
    columns: measurement("why it failed, `not found` when no member had the record; null when it was found"),
  },
} as const;
