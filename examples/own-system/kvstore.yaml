schema: orrery/v1
name: kvstore
network:
  system: custom
  image: { pull: "cometbft/cometbft:v0.38.21", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21 }
  replicas: 4
  cpu: 150m
  setup:
    command: [sh, -c, "cometbft testnet --o /setup --node-dir-prefix '' $(printf -- '--hostname %s ' $ORRERY_MEMBERS)"]
    copyTo: /data
  command: [cometbft, node, --proxy_app=persistent_kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  env: { CMTHOME: /data }
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: kvstore, keyPrefix: example }
workload:
  operations: { put: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 5s, measure: 20s }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: duplicate_transactions, max: 100 } # The application has no replay protection.
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
