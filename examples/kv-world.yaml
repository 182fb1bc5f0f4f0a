# yaml-language-server: $schema=../schema/experiment.schema.json
# Five members on five continents, with the latencies between cloud regions. The leader is partitioned from all other members
# for a while, and later a third of the links lose packets. See docs/reference/network-faults.md.
schema: orrery/v1
name: kv-world
seed: 11
network:
  system: kv
  replicas: 5
  electionTimeout: 2s
  links: {profile: world}
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 50/s}
  phases: {warmup: 5s, measure: 60s, cooldown: 2s}
  workers: 1
  parameters: {keys: 500, valueSize: 128B}
faults:
  - {at: 10s, for: 10s, kind: partition, links: {isolate: {role: leader}}}
  - {at: 35s, for: 15s, kind: loss, share: 0.05, links: {isolate: {share: 0.2}}}
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: success_ratio, min: 0.9}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
