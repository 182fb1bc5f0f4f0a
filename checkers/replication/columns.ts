/**
 * The columns of `replication.parquet`. Times have the same format as in `events.parquet`, and all times in a row come
 * from one clock. `state` is `seen`, `missing` (not seen within the deadline on an uninterrupted feed) or `unknown`
 * (not seen, but the observer may have missed it).
 */
export const replicationColumns = [
  { name: "worker", type: "INT32", nullable: false, description: "index of the worker that wrote and watched" },
  { name: "phase", type: "STRING", nullable: false, description: "phase of the intended time: warmup or measure" },
  { name: "event", type: "STRING", nullable: false, description: "name of the write, the same at every member" },
  { name: "accepted_by", type: "INT32", nullable: false, description: "ordinal of the member that acknowledged it" },
  { name: "sent_us", type: "INT64", nullable: false, description: "when the write was sent" },
  { name: "accepted_us", type: "INT64", nullable: false, description: "when its acknowledgement arrived" },
  { name: "member", type: "INT32", nullable: false, description: "ordinal of the observed member" },
  {
    name: "not_before_us",
    type: "INT64",
    nullable: true,
    description: "last time the write was known to be absent, if its arrival time is uncertain; otherwise null",
  },
  {
    name: "seen_us",
    type: "INT64",
    nullable: true,
    description: "when the write appeared at the member; null if not seen",
  },
  { name: "state", type: "STRING", nullable: false, description: "seen, missing or unknown" },
] as const;
