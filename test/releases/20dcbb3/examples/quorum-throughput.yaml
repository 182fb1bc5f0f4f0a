# yaml-language-server: $schema=../schema/experiment.schema.json
# What three GoQuorum nodes get through, and whether the driver is what limits them: before the load it sends as fast as it
# can, in turns with a raw sender that has signed its transfers before.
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
