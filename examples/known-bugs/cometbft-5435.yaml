# yaml-language-server: $schema=../../schema/experiment.schema.json
# `double_sign_check_height = 1` checks no block, so a second node with the key of a running validator joins and signs.
# Source: https://github.com/cometbft/cometbft/issues/5435
# Fixed: --set 'network.image={pull: "cometbft/cometbft:v0.38.26", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.26}'
schema: orrery/v1
name: cometbft-5435
x-node: &node
  cpu: 150m
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.38.21", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21 }
  <<: *node
  replicas: 3
  groups: # The copy gets no load, because it must refuse to run. It is not a twin, whose logs would not be judged.
    copy: { <<: *node }
  files: { /setup.sh: !file cometbft-5435.sh, /testnet.sh: !file ../setup/cometbft.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data, groups: { copy: { copyTo: /data } } }
  chain:
    head: { get: /status, height: json.result.sync_info.latest_block_height }
    block:
      get: "/block?height={height}"
      hash: json.result.block_id.hash
      parent: json.result.block.header.last_block_id.hash
      height: json.result.block.header.height
    final: head
    settle: 5s
  operations:
    send: { get: '/broadcast_tx_sync?tx="{key}={value}"' }
workload:
  operations: { send: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 1s, measure: 22s }
faults:
  - { at: 4s, kind: start, target: { group: copy } }
waive: [readiness] # the copy that refuses to start is never ready for long
objectives:
  - { log: "conflicting vote|non-deterministic signature", max: 0 } # two votes of one key in one round
  - { log: "found signature from the same key", min: 1 } # a pass needs the guard's refusal
  - { metric: restarts, max: 10 } # the copy exits each time that it refuses
