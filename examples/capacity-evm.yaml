# How many transfers per second can this chain finalize? Its blocks are small, so that it reaches its limit before a laptop does:
# one block every 2 s holds 60 transfers. Above that rate, transfers wait in the pool for longer and longer.
schema: orrery/study/v1
experiment: geth-clique.yaml
set:
  network.replicas: 3
  network.cpu: 300m
  network.env.GAS_LIMIT: "1260000"
  network.chain.final: {depth: 3}
  workload.operations: {transfer: 1}
  workload.phases: {warmup: 4s, measure: 30s}
  faults: []
  objectives:
    - {metric: success_ratio, min: 0.99}
    - {metric: transfer.finality.p95, max: 12s} # up to two blocks until inclusion, three on top, and a margin of one
find: {maximize: workload.arrival.rate, from: 20/s, to: 80/s, precision: 0.4}
