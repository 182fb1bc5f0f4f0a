# yaml-language-server: $schema=../../schema/experiment.schema.json
# A validator with 67 % of the weight could continue alone, but after a restart it stays in block sync until it has a peer.
# Source: https://github.com/cometbft/cometbft/pull/3406
# Fixed: --set 'network.image={pull: "cometbft/cometbft:v1.0.0", go: github.com/cometbft/cometbft/cmd/cometbft@v1.0.0}'
schema: orrery/v1
name: cometbft-3406
network:
  system: custom
  image: { pull: "cometbft/cometbft:v1.0.0-rc1", go: github.com/cometbft/cometbft/cmd/cometbft@v1.0.0-rc1 }
  replicas: 2
  weights: [67, 33]
  cpu: 300m
  files: { /setup.sh: !file ../setup/cometbft.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data }
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain:
    head: { get: /status, height: json.result.sync_info.latest_block_height }
    block:
      get: "/block?height={height}"
      hash: json.result.block_id.hash
      parent: json.result.block.header.last_block_id.hash
      height: json.result.block.header.height
    final: head
  operations:
    status: { get: /status } # the chain makes empty blocks, so it needs no transactions
workload:
  operations: { status: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 1s, measure: 25s }
faults:
  - { at: 1s, for: 20s, kind: kill, target: { ordinals: [1] } }
  - { at: 3s, kind: kill, target: { ordinals: [0] } } # restarts while its only peer is down
objectives:
  - { metric: quorum_gap, max: 10s } # the chain must grow whenever over 2/3 of the weight is up
observe: { logs: true }
