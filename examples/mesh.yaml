# yaml-language-server: $schema=../schema/experiment.schema.json
# How stale is the data that a peer sees? Twenty peers write once a second and forward what they receive. A third of them are
# partitioned for ten seconds and must catch up soon afterwards. Set peers: 100 to run the same experiment with a hundred.
schema: orrery/v1
name: mesh
seed: 7
network: {system: mesh, peers: 20, graph: random}
workload:
  operations: {read: 1, write: 1}                    # probes: is a peer usable, regardless of its links?
  arrival: {rate: 20/s}
  phases: {warmup: 5s, measure: 60s}
faults:
  - {at: 20s, for: 10s, kind: partition, links: {isolate: {share: 0.3}}}
objectives:
  - {metric: success_ratio, min: 0.999}
  - {metric: delivered_ratio, min: 1}
  - {metric: message_latency, max: 100ms}
  - {metric: resync_time, max: 5s}
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
