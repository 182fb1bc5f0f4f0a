schema: orrery/v1
name: store
seed: 7
network: { system: kv, replicas: 3, storage: 64Mi, cpu: 50m, memory: 64Mi }
workload:
  operations: { put: 1, get: 3 }
  arrival: { rate: 20/s }
  phases: { warmup: 1s, measure: 8s }
  parameters: { keys: 100 }
objectives:
  - { metric: lost_writes, max: 0 }
