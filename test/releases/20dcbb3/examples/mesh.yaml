# yaml-language-server: $schema=../schema/experiment.schema.json
# How old is what a peer sees? Twenty peers write once a second and pass on what they receive. A third of them is cut off
# from the others for ten seconds, and must have caught up soon after. With peers: 100 the same file describes a hundred.
schema: orrery/v1
name: mesh
seed: 7
network: {system: mesh, peers: 20, graph: random}
workload:
  operations: {read: 1, write: 1}                    # probes: can a peer be used, whatever its links do?
  arrival: {rate: 20/s}
  phases: {warmup: 5s, measure: 60s}
faults:
  - {at: 20s, for: 10s, kind: partition, links: {isolate: {share: 0.3}}}
objectives:
  - {metric: success_ratio, min: 0.999}
  - {metric: delivered_ratio, min: 1}
  - {metric: message_latency, max: 100ms}
  - {metric: resync_time, max: 5s}
