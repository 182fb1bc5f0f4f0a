# yaml-language-server: $schema=../schema/experiment.schema.json
# The validators vote for an upgrade from wasmd 0.55 to 0.60, halt, and switch. A new node then replays both versions.
schema: orrery/v1
name: cosmos-upgrade
network:
  system: custom
  image:
    go: [github.com/CosmWasm/wasmd/cmd/wasmd@v0.55.0, github.com/bytedance/sonic@v1.15.0] # the older sonic needs an older Go
    cgo: true
  replicas: 5
  weights: [3, 3, 3, 2, 2]
  cpu: 150m
  memory: 512Mi
  files: { /setup.sh: !file setup/cosmos.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data }
  command: [wasmd, start, --home=/data, "--rpc.laddr=tcp://0.0.0.0:26657", --minimum-gas-prices=0stake]
  env: { HOME: /tmp }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: cosmos, prefix: wasm, denom: stake, replay: true }
workload:
  operations: { send: 6, stake: 3, unusual: 1 }
  arrival: { rate: 3/s }
  phases: { warmup: 5s, measure: 90s }
  timeout: 60s
actions:
  - at: { blocks: 20 } # leaves time for the voting period
    upgrade:
      proposal: v0.60 # the name of the upgrade handler in the new version
      image: { go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.60.11, cgo: true }
objectives:
  - { metric: lost_transactions, max: 0 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
