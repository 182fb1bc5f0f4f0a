# How many writes per second can three members handle with 5 % of a CPU core each? With so little CPU, they reach their limit
# long before the drivers and the machine do.
schema: orrery/study/v1
experiment: kv.yaml
set:
  network.cpu: 50m
  workload.operations: {put: 1}
  workload.phases: {warmup: 2s, measure: 8s, cooldown: 1s}
  faults: []
  observe: {}
  objectives:
    - {metric: achieved_ratio, min: 0.98}
    - {metric: put.latency.p50, max: 100ms}
find: {maximize: workload.arrival.rate, from: 100/s, to: 16000/s, precision: 0.4}
