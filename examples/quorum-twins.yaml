# yaml-language-server: $schema=../schema/experiment.schema.json
# Four QBFT validators, of which one runs twice with the same key. A partition leaves each copy with a different part of the
# honest validators. QBFT tolerates one such validator. With two, the chain forks and the run fails:
#   npx orrery run quorum-twins.yaml --set 'network.twins.of=[0, 1]' --discard-data --destroy
schema: orrery/v1
name: quorum-twins
network:
  system: quorum
  consensus: qbft
  nodes: 4
  twins: {of: [0]}
workload:
  operations: {transfer: 1}
  arrival: {rate: 5/s}
  phases: {warmup: 3s, measure: 30s}
  timeout: 40s # a transfer at the side without a quorum waits until the partition ends
faults:
  - {at: 3s, for: 15s, kind: partition, links: twins}
objectives:
  - {metric: lost_transactions, max: 0}
