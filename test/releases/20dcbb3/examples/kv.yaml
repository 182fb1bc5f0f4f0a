# yaml-language-server: $schema=../schema/experiment.schema.json
# Three members of a replicated key-value store, a tenth of the load writes; the leader is killed at half time.
# Every acknowledged write is followed until it shows at every member, the killed one included.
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
