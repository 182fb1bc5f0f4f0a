# yaml-language-server: $schema=../schema/experiment.schema.json
# Measures the throughput of three GoQuorum nodes, and whether the driver is the bottleneck: before the load, the driver sends
# as fast as it can, alternating with a raw sender of pre-signed transfers.
schema: orrery/v1
name: quorum-throughput
seed: 9
network: {system: quorum, nodes: 3}
workload:
  operations: {transfer: 1}
  arrival: {rate: 100/s}
  phases: {warmup: 5s, measure: 20s, cooldown: 10s}
  timeout: 15s
  parameters: {reference: {}}
objectives:
  - {metric: reference_ratio, min: 0.8}
  - {metric: success_ratio, min: 0.99}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
