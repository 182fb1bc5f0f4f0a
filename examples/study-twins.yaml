# How many Byzantine validators does CometBFT survive? One or two of four validators run twice, and a partition separates the copies.
schema: orrery/study/v1
experiment: cometbft.yaml
set:
  network.twins: {of: [0], share: [config/priv_validator_key.json]}
  network.chain.settle: 20s
  faults: [{at: {blocks: 2}, for: 12s, kind: partition, links: twins}]
  workload.phases: {warmup: 1s, measure: 25s}
  workload.timeout: 20s
  objectives: [{metric: lost_transactions, max: 0}]
vary:
  network.twins.of: [[0], [0, 1]]
repeat: 2
