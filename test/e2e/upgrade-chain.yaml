# A coordinated upgrade of the chain in upgrade-chain.py, which lists the values of BUG.
schema: orrery/v1
name: upgrade-chain
network:
  system: custom
  image: { packages: [python3] }
  replicas: 4
  cpu: 100m
  files: { /node.py: !file upgrade-chain.py }
  command: [python3, /node.py, "{host}", "{members.map(m, m.host).join(',')}"]
  env: { VERSION: "1", HALT_HEIGHT: "20", BUG: none }
  ports: { rpc: 8080 }
  volume: { path: /data, storage: 64Mi }
  chain:
    head: { get: /status, height: json.height }
    block: { get: "/block/{height}", hash: json.hash, parent: json.block.parent, transactions: json.block.txs }
    state: { get: "/block/{height}", value: json.state }
    final: head
    settle: 30s
    replay: true
  operations:
    send: { post: /tx, body: "{value}", transaction: value }
workload:
  operations: { send: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 3s, measure: 45s }
actions:
  - { at: { height: 20 }, upgrade: { env: { VERSION: "2" }, switch: exit } }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: success_ratio, min: 0.1 }
