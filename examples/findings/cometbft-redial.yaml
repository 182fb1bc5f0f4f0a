# yaml-language-server: $schema=../../schema/experiment.schema.json
# A validator that restarts with a new address during a partition stops dialing its persistent peers. See docs/findings/hunt.md.
schema: orrery/v1
name: cometbft-redial
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  replicas: 4
  cpu: 150m
  files: { /setup.sh: !file ../setup/cometbft.sh }
  setup: { command: [sh, /setup.sh], copyTo: /data }
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: cometbft, settle: 3m } # longer than the ping interval and the pong timeout together
  operations:
    status: { get: /status }
workload:
  operations: { status: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 1s, measure: 40s }
faults:
  - { name: cut, at: 2s, for: 30s, until: { after: kill }, kind: partition, links: { isolate: { ordinals: [2] } } }
  - { name: kill, at: { after: cut, event: started, delay: 6s }, kind: kill, target: { ordinals: [2] } }
