# Ten randomly connected peers in two groups with different resources. The load also queries their index.
schema: orrery/v1
name: ceramic-10
seed: 7
network:
  system: ceramic
  replicas: 10
  bootstrap: {method: random, n: 3}
  groups:
    - {name: large, weight: 3, resources: {cpu: 500m, memory: 1Gi}, storage: 10Gi, ipfs: {kind: go, storage: 10Gi}}
    - {name: small, weight: 7, resources: {cpu: 200m, memory: 512Mi}}
workload:
  operations: {create: 1, update: 2, read: 4, query: 1}
  arrival: {rate: 20/s}
  phases: {warmup: 30s, measure: 5m, cooldown: 30s}
  workers: 2
  timeout: 30s
observe: {replication: {deadline: 120s}}
objectives:
  - {metric: success_ratio, min: 0.99}
  - {metric: replicated_ratio, min: 1}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
