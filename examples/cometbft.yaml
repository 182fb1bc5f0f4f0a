# yaml-language-server: $schema=../schema/experiment.schema.json
# Four CometBFT validators. The chain continues while one is down, halts during a 2/2 partition, and then recovers.
schema: orrery/v1
name: cometbft
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.38.21", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21 }
  replicas: 4
  cpu: 150m
  files: { /setup.sh: !file setup/cometbft.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data } # runs once; each member gets only its own keys
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: cometbft } # compares blocks, application hashes and results
  operations:
    send: # waits for the block: broadcast_tx_sync would acknowledge transactions that a killed member's mempool loses
      post: /
      json: { jsonrpc: "2.0", id: 1, method: broadcast_tx_commit, params: { tx: "{(key + '=' + value).base64()}" } }
      ok: has(json.result) && json.result.check_tx.code == 0 && json.result.tx_result.code == 0
      transaction: (key + '=' + value).base64() # how it appears among a block's transactions
workload:
  operations: { send: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 5s, measure: 60s }
  timeout: 60s
faults:
  - { at: 5s, for: 20s, kind: kill, target: { ordinals: [3] } }
  - { at: 38s, for: 10s, kind: partition, links: { between: [{ ordinals: [0, 1] }, { ordinals: [2, 3] }] } }
objectives: # a fork, a changed final block or a member that never catches up fails the run without an objective
  - { metric: lost_transactions, max: 0 }
  - { metric: send.finality.p50, max: 10s }
  - { metric: send.finality.p95, max: 45s } # includes the partition
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
