# yaml-language-server: $schema=../schema/experiment.schema.json
# The key-value store with observability: Prometheus scrapes it, and one operation in twenty is traced from driver to member.
schema: orrery/v1
name: kv-observed
seed: 7
network:
  system: kv
  replicas: 3
  storage: 1Gi
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 100/s}
  phases: {warmup: 5s, measure: 30s, cooldown: 2s}
  workers: 2
  parameters: {keys: 500, valueSize: 128B}
faults:
  - {at: 15s, kind: kill, target: {role: leader}}
objectives:
  - {metric: success_ratio, min: 0.999}
  - {metric: lost_writes, max: 0}
  - {metric: failover, max: 10s}
observe:
  prometheus: true
  traces: {sample: 0.05}
  retention: 6h
  storage: 1Gi
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
