# yaml-language-server: $schema=../schema/experiment.schema.json
# The leader of a replicated key-value store is cut off for ten seconds. The others elect a new one, and no write is lost.
schema: orrery/v1
name: kv-partition
seed: 7
network:
  system: kv
  replicas: 3
  storage: 1Gi
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 200/s}
  phases: {warmup: 5s, measure: 35s, cooldown: 2s}
  parameters: {keys: 500, valueSize: 128B}
faults:
  - {at: 10s, for: 10s, kind: partition, links: {isolate: {role: leader}}}
observe:
  replication: {deadline: 30s}
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: failover, max: 5s}
  - {metric: replicated_ratio, min: 1}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
