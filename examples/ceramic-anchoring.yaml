# Keramik's ceramic-anchoring-benchmark on two peers, with a local chain and anchor service.
schema: orrery/v1
name: ceramic-anchoring
seed: 7
network:
  system: ceramic
  replicas: 2
  networkType: local
  bootstrap: {method: ring, n: 1}
workload:
  operations: {create: 1}
  arrival: {users: 2, thinkTime: 200ms}
  phases: {warmup: 2s, measure: 20s, cooldown: 2s}
  workers: 1
  timeout: 30s
  parameters: {authors: 2, documents: 0, shapes: [small], peers: first, anchors: {wait: 130}}
objectives:
  - {metric: success_ratio, min: 0.99}
  - {metric: bad_anchors, max: 0}
  - {metric: anchored_ratio, min: 1}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
