# yaml-language-server: $schema=../schema/experiment.schema.json
# A bootnode and five GoQuorum nodes that agree on blocks by QBFT, each with a private-transaction manager, and a web app
# whose races are played on the chain: `npx orrery open racecourse quorum`.
schema: orrery/v1
name: quorum
seed: 4
network:
  system: quorum
  consensus: qbft
  nodes: 5
  privacy: constellation
  racecourse: {}
  cpu: 100m
  memory: 384Mi
workload:
  operations: {transfer: 4, contract_call: 2, contract_read: 3, private_transfer: 1}
  arrival: {rate: 20/s}
  phases: {warmup: 5s, measure: 30s, cooldown: 10s}
  timeout: 15s
objectives:
  - {metric: success_ratio, min: 0.99}
  - {metric: transfer.latency.p90, max: 5s}
observe: {replication: {deadline: 10s}} # until a block with the transaction reaches every node
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
