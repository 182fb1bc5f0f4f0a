# How many transfers per second can this chain finalize? A block of 30 million gas holds 1,428 transfers, so with a block
# every 2 s the limit is at most 714/s. Above the limit, transfers wait in the pool for longer and longer.
schema: orrery/study/v1
experiment: geth-clique.yaml
set:
  network.replicas: 3
  network.cpu: 300m
  network.memory: 1Gi
  network.chain.final: {depth: 3}
  workload.operations: {transfer: 1}
  workload.phases: {warmup: 4s, measure: 30s}
  faults: []
  objectives:
    - {metric: success_ratio, min: 0.99}
    - {metric: transfer.finality.p95, max: 12s} # up to one block until inclusion, three on top, and a margin of two
find: {most: workload.arrival.rate, from: 200/s, to: 1600/s, precision: 0.4}
