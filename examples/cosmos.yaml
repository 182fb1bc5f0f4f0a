# yaml-language-server: $schema=../schema/experiment.schema.json
# A Cosmos SDK chain with five candidates for four seats. The load moves stake, so members 3 and 4 take turns.
# Member 0 is down long enough to be jailed; it is then unjailed and must sign again. See docs/guides/cosmos.md.
schema: orrery/v1
name: cosmos
network:
  system: custom
  image: { go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.60.11, cgo: true }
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
  chain: { preset: cosmos, prefix: wasm, denom: stake }
workload:
  operations: { send: 6, stake: 3, unusual: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 5s, measure: 110s }
  timeout: 60s
faults:
  - { at: 5s, kind: kill, target: { ordinals: [1] } }
  - { at: 20s, for: 8s, kind: partition, links: { between: [{ weight: over 1/3 }, others] } }
  - { at: 40s, for: 40s, kind: kill, target: { ordinals: [0] } }
objectives: # a fork, a wrong balance or a validator that stays jailed fails the run without an objective
  - { metric: lost_transactions, max: 0 }
  - { metric: success_ratio, min: 0.95 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
