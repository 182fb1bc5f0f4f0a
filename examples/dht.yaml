# yaml-language-server: $schema=../schema/experiment.schema.json
# How fast are provider records published and found? 24 members in three fleets with different clients. Members take turns
# publishing a record, and all others look it up at once. Buckets are small, so lookups need several hops.
schema: orrery/v1
name: dht
seed: 7
network:
  system: dht
  bucketSize: 4
  concurrency: 3
  fleets:
    - {name: default, count: 8}
    - {name: optprov, count: 8, client: optprov}
    - {name: fullrt, count: 8, client: fullrt}
workload:
  operations: {provide: 1, find: 1}
  arrival: {users: 1, thinkTime: 250ms}
  phases: {warmup: 10s, measure: 90s}
  timeout: 30s
objectives:
  - {metric: found_ratio, min: 0.99}
  - {metric: provide.success_ratio, min: 0.99}
  - {metric: first_record_time, max: 1s}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
