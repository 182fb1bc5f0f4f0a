# A Ceramic network of three peers, js-ceramic over kubo. Every peer receives writes, and their replication to all peers is tracked.
schema: orrery/v1
name: ceramic
seed: 7
network:
  system: ceramic
  replicas: 3
  bootstrap: {method: ring, n: 1}
workload:
  operations: {create: 1, update: 2, read: 2}
  arrival: {users: 3, thinkTime: 200ms}
  phases: {warmup: 5s, measure: 30s, cooldown: 10s}
  workers: 1
  timeout: 30s
  parameters: {authors: 6}
observe: {replication: {deadline: 60s}}
objectives:
  - {metric: success_ratio, min: 0.99}
  - {metric: persisted_ratio, min: 1}
  - {metric: replicated_ratio, min: 1}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
