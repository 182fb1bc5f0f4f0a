schema: orrery/v1
name: echo
seed: 1
network: { system: echo }
workload:
  operations: { say: 1 }
  arrival: { rate: 100/s }
  phases: { warmup: 2s, measure: 10s }
faults:
  - { at: 4s, kind: kill, target: { ordinals: [0] } }
objectives:
  - { metric: success_ratio, min: 0.95 }
  - { metric: words, min: 1000 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
