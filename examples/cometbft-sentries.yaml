# yaml-language-server: $schema=../schema/experiment.schema.json
# Four CometBFT validators behind two sentries, with the load on a full node. One sentry is enough. Without both, the
# validators continue, but the load has an outage.
schema: orrery/v1
name: cometbft-sentries
x-node: &node
  cpu: 100m
  cpuLimit: 500m
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.38.21", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21 }
  <<: *node
  replicas: 4
  groups: # `chain: true`: these pods must have the validators' blocks, and keep up
    sentry: { <<: *node, replicas: 2, chain: true, relays: true }
    rpc: { <<: *node, chain: true, relays: true }
  files: { /validators.sh: !file setup/cometbft.sh, /sentries.sh: !file setup/cometbft-sentries.sh }
  setup:
    command: [sh, -c, "sh /validators.sh && sh /sentries.sh"]
    copyTo: /data
    groups: { sentry: { copyTo: /data }, rpc: { copyTo: /data } }
  chain: { preset: cometbft }
  operations:
    send:
      to: rpc
      post: /
      json: { jsonrpc: "2.0", id: 1, method: broadcast_tx_commit, params: { tx: "{(key + '=' + value).base64()}" } }
      ok: has(json.result) && json.result.check_tx.code == 0 && json.result.tx_result.code == 0
      transaction: (key + '=' + value).base64()
workload:
  operations: { send: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 10s, measure: 70s }
  timeout: 60s
faults:
  - { at: 10s, for: 5s, kind: kill, target: { group: sentry, count: 1 } }
  - { at: 30s, for: 10s, kind: kill, target: { group: sentry } }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: send.finality.p95, max: 45s } # includes the outage
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
