# How do latency and recovery of a key-value store change with its size and load? The leader is killed in every run.
schema: orrery/study/v1
experiment: kv.yaml
set:
  network.cpu: 150m                                                # so that seven members fit into two cores
  workload.phases: {warmup: 3s, measure: 15s, cooldown: 1s}
  faults[0].at: 5s
vary:
  network.replicas: [3, 5, 7]
  workload.arrival.rate: [30/s, 100/s, 300/s]
repeat: 2
