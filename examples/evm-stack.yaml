# yaml-language-server: $schema=../schema/experiment.schema.json
# The whole stack of an EVM chain: three geth signers that find each other through a bootnode, an RPC node that gets the load,
# a web app behind an Ingress, and Prometheus. While all links are cut, the chain halts. It must then continue and lose nothing.
schema: orrery/v1
name: evm-stack
x-geth: &geth
  cpu: 150m
  cpuLimit: 500m
  memory: 384Mi
  command: [sh, /geth.sh, "--nat=extip:{ip}"]
  env: { BOOTNODE: "{groups.boot[0].host}:30301", GAS_LIMIT: "30000000" }
  files: { /geth.sh: !file setup/evm-stack-geth.sh, /genesis.sh: !file setup/geth-clique.sh }
  ports: { rpc: 8545, p2p: 30303, discovery: 30303/udp }
  volume: { path: /data }
x-tools: &tools
  pull: ethereum/client-go:alltools-v1.13.15
  go: github.com/ethereum/go-ethereum/cmd/bootnode@v1.13.15
network:
  system: custom
  image: { pull: "ethereum/client-go:v1.13.15", go: github.com/ethereum/go-ethereum/cmd/geth@v1.13.15 }
  <<: *geth
  replicas: 3
  groups:
    boot:
      image: *tools
      command: [bootnode, -nodekey, /setup/member/key, -addr, ":30301"]
      ports: { discovery: 30301/udp }
      cpu: 20m
      cpuLimit: 200m
      memory: 64Mi
      relays: false # it passes on addresses, but no blocks
    rpc: { <<: *geth, chain: true, relays: true }
    web: # Racecourse: every bet is a transaction
      image: { builtIn: racecourse }
      env: { RACECOURSE_NODES: "http://{groups.rpc[0].host}:8545", RACECOURSE_KEY_FILE: /setup/member/key }
      ports: { http: 3000 }
      ingress: { http: {} } # `npx orrery open web-http`
      ready: { get: /readyz }
      cpu: 50m
      cpuLimit: "1"
      relays: false
  setup:
    groups: { boot: {}, web: {} }
    steps:
      - image: *tools
        command: [sh, -c, "cd /setup && bootnode -genkey boot/0/key && bootnode -nodekey boot/0/key -writeaddress >shared/bootnode"]
      - image: { builtIn: racecourse }
        command: [node, /app/nodes/racecourse/create-key.ts, /setup/web/0/key, /tmp/players]
      - command: [sh, -c, 'ORRERY_ACCOUNTS="$ORRERY_ACCOUNTS $(cat /tmp/players)" sh /genesis.sh']
  chain:
    preset: evm
    to: rpc
    final: { depth: 4 }
    validator: { post: /, json: { jsonrpc: "2.0", id: 1, method: eth_coinbase, params: [] }, id: json.result }
observe:
  prometheus: true
  collector: false
  # grafana: true # `npx orrery open grafana` then shows the dashboard "Chain". Its image needs access to Docker Hub.
workload:
  operations: { transfer: 8, token_transfer: 1, call: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 15s, measure: 60s }
  timeout: 60s # an operation lasts until its transaction is in a block
faults:
  - { at: 20s, for: 12s, kind: partition, links: all }
objectives:
  - { metric: lost_transactions, max: 0 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
