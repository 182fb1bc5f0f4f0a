# yaml-language-server: $schema=../schema/experiment.schema.json
# A replicated key-value store with three members and 10 % writes. The leader is killed halfway through the run.
# Every acknowledged write is tracked until it reaches every member, including the killed one.
schema: orrery/v1
name: kv
seed: 7
network:
  system: kv
  replicas: 3
  storage: 1Gi
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 300/s}
  phases: {warmup: 5s, measure: 30s, cooldown: 2s}
  workers: 2
  parameters: {keys: 500, valueSize: 128B}
faults:
  - {at: 15s, kind: kill, target: {role: leader}}
observe:
  replication: {deadline: 60s}
objectives:
  - {metric: success_ratio, min: 0.999}
  - {metric: lost_writes, max: 0}
  - {metric: failover, max: 5s}
  - {metric: get.latency.p50, max: 100ms}
  - {metric: persisted_ratio, min: 1}
  - {metric: replicated_ratio, min: 1}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
