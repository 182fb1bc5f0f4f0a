# yaml-language-server: $schema=../schema/experiment.schema.json
# A double spend, so this run fails. Member 2 is isolated for long enough to confirm its payments with 6 blocks,
# while the owner of its wallet spends the same coins at member 0. When the partition heals, the longer branch wins:
# the confirmed payments are reversed, and cannot be included again.
schema: orrery/v1
name: litecoin-double-spend
network:
  system: custom
  image: { packages: [litecoind] }
  replicas: 3
  cpu: 150m
  cpuLimit: 500m
  files:
    /litecoin.conf: !file setup/litecoin.conf
    /setup.sh: !file setup/litecoin.sh
    /node.sh: !file setup/litecoin-node.sh
  setup: { command: [sh, /setup.sh], copyTo: /data }
  command: [sh, /node.sh]
  env:
    ORDINAL: "{ordinal}"
    PEERS: "{members.filter(m, m.ordinal != ordinal).map(m, '-connect=' + m.host).join(' ')}"
  ports: { rpc: 19443, p2p: 19444 }
  volume: { path: /data }
  ready: { get: /rest/chaininfo.json }
  connector: !file connectors/litecoin.ts
  chain:
    head: { get: /rest/chaininfo.json, height: json.blocks }
    block: { call: block, hash: json.hash, parent: json.previousblockhash, height: json.height, transactions: json.tx }
    final: { depth: 6 }
    quorum: any
  operations:
    pay: { call: pay, transaction: body }
workload:
  operations: { pay: 1 }
  arrival: { rate: 3/s }
  phases: { warmup: 5s, measure: 75s } # TCP can take as long as the partition lasted to resume
faults:
  - { at: 2s, for: 45s, kind: partition, links: { isolate: { ordinals: [2] } } }
actions:
  - { at: 10s, request: { target: { ordinals: [0] }, call: doubleSpend } }
objectives:
  - { metric: lost_transactions, max: 0 }
