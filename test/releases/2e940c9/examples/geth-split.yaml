# yaml-language-server: $schema=../schema/experiment.schema.json
# The chain split of August 2021 (CVE-2021-39137). Two of five Clique signers move from geth 1.10.7 to 1.10.8 under `unusual` load.
# The run fails, and names the transaction on which the versions differ. With `--set actions=[]`, it passes.
schema: orrery/v1
name: geth-split
network:
  system: custom
  image: { pull: "ethereum/client-go:v1.10.7", go: github.com/ethereum/go-ethereum/cmd/geth@v1.10.7, cgo: true }
  replicas: 5
  cpu: 150m
  memory: 512Mi
  files: { /setup.sh: !file setup/geth-clique.sh }
  env: { GAS_LIMIT: "30000000" }
  setup: { command: [sh, /setup.sh] }
  command:
    - sh
    - -c
    - >-
      geth --cache 64 init --datadir /data /setup/shared/genesis.json &&
      exec geth --datadir /data --networkid 1337 --syncmode full --gcmode archive --cache 64 --ipcdisable
      --config /setup/shared/peers.toml --nodekey /setup/member/nodekey --nodiscover --nat none
      --http --http.addr 0.0.0.0 --http.vhosts '*' --http.api eth,txpool,admin --rpc.txfeecap 0
      --keystore /setup/member/keystore --unlock 0 --password /dev/null --allow-insecure-unlock
      --mine --miner.gaslimit $GAS_LIMIT --miner.etherbase $(cat /setup/member/signer)
  ports: { rpc: 8545, p2p: 30303 }
  volume: { path: /data }
  chain: { preset: evm, final: { depth: 6 } }
workload:
  operations: { unusual: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 5s, measure: 60s }
  timeout: 30s
actions:
  - at: 1s
    upgrade:
      members: 2
      image: { pull: "ethereum/client-go:v1.10.8", go: github.com/ethereum/go-ethereum/cmd/geth@v1.10.8, cgo: true }
