# yaml-language-server: $schema=../schema/experiment.schema.json
# Two patch releases of wasmd execute some transactions differently, so the run fails. Redelegating a validator's last share
# fails on the older one (cosmos-sdk#26408), and undelegating it costs another amount of gas. The first such transaction splits the chain.
# It passes with one version (`--set actions=[]`), and with sends alone.
schema: orrery/v1
name: cosmos-split
network:
  system: custom
  image:
    go: [github.com/CosmWasm/wasmd/cmd/wasmd@v0.60.8, github.com/bytedance/sonic@v1.15.0] # the older sonic needs an older Go
    cgo: true
  replicas: 4
  # With equal weights, the older release also rejects the newer one's proposals. CometBFT 0.38.27 changed the median
  # time of a block for the case that some validators have exactly half of the weight.
  weights: [3, 3, 3, 2]
  cpu: 150m
  memory: 512Mi
  files: { /setup.sh: !file setup/cosmos.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data }
  command: [wasmd, start, --home=/data, "--rpc.laddr=tcp://0.0.0.0:26657", --minimum-gas-prices=0stake]
  env: { HOME: /tmp }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: cosmos, prefix: wasm, denom: stake }
workload:
  operations: { send: 1, unusual: 1 }
  arrival: { rate: 6/s }
  phases: { warmup: 5s, measure: 40s }
  timeout: 30s
actions:
  - at: start
    upgrade:
      members: 1
      image: { go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.60.11, cgo: true }
