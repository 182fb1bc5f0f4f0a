# yaml-language-server: $schema=../schema/experiment.schema.json
# Three Litecoin miners in regtest mode. During a short partition, the slowest one mines its own branch, which it
# abandons afterwards. The reorg is less than 6 blocks deep, so no confirmed payment is reversed and the run passes.
# `orrery new litecoin-double-spend` writes a variant that fails.
schema: orrery/v1
name: litecoin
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
    quorum: any # each miner can produce blocks alone
  operations:
    pay: { call: pay, transaction: body }
workload:
  operations: { pay: 1 }
  arrival: { rate: 3/s }
  phases: { warmup: 5s, measure: 35s }
faults:
  - { at: 5s, for: 6s, kind: partition, links: { isolate: { ordinals: [2] } } }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: reorg_depth, max: 6 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
