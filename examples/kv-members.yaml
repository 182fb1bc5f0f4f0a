# yaml-language-server: $schema=../schema/experiment.schema.json
# A replicated key-value store whose membership changes under load: three members, then five, then three again. The leader is
# killed while the new members join. No write may be lost, and no operation may fail.
schema: orrery/v1
name: kv-members
seed: 7
network:
  system: kv
  replicas: 3
  storage: 1Gi
  cpu: 200m
  electionTimeout: 250ms
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 300/s}
  phases: {warmup: 5s, measure: 60s, cooldown: 2s}
  workers: 2
  parameters: {keys: 500, valueSize: 128B}
actions:
  - {at: 15s, reconfigure: {replicas: 5}}
  - {at: 40s, reconfigure: {replicas: 3}}
faults:
  - {at: 16s, kind: kill, target: {role: leader}}
objectives:
  - {metric: success_ratio, min: 1}
  - {metric: lost_writes, max: 0}
  - {metric: gap, max: 1s}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
