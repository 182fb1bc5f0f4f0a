# yaml-language-server: $schema=../../schema/experiment.schema.json
# With libp2p, the chain halts after two of four validators have restarted one after the other. See docs/findings/hunt.md.
schema: orrery/v1
name: cometbft-libp2p-halt
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  replicas: 4
  cpu: 150m
  files: { /setup.sh: !file ../setup/cometbft.sh, /libp2p.sh: !file ../setup/cometbft-libp2p.sh }
  setup: { command: [sh, -c, sh /setup.sh && sh /libp2p.sh], copyTo: /data }
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656/udp }
  volume: { path: /data }
  chain: { preset: cometbft, settle: 60s }
  operations:
    status: { get: /status } # the chain makes empty blocks, so it needs no transactions
workload:
  operations: { status: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 3s, measure: 25s }
faults:
  - { at: 3s, kind: kill, target: { ordinals: [1] } }
  - { at: 12s, kind: kill, target: { ordinals: [3] } }
