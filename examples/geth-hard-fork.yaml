# yaml-language-server: $schema=../schema/experiment.schema.json
# A hard fork: five Clique signers get a configuration that activates Berlin at block 55. A new node then syncs across the fork.
# With `--set actions[0].upgrade.members=4`, member-0 keeps the old rules, and the run fails.
schema: orrery/v1
name: geth-hard-fork
network:
  system: custom
  image: { pull: "ethereum/client-go:v1.13.15", go: github.com/ethereum/go-ethereum/cmd/geth@v1.13.15 }
  replicas: 5
  cpu: 150m
  memory: 384Mi
  files: { /setup.sh: !file setup/geth-clique.sh }
  env: { GAS_LIMIT: "30000000", BERLIN_BLOCK: "null" }
  setup: { command: [sh, /setup.sh] }
  command:
    - sh
    - -c
    - >-
      sed 's/"berlinBlock".*/"berlinBlock": '$BERLIN_BLOCK/ /setup/shared/genesis.json >/tmp/genesis.json &&
      geth --cache 64 init --datadir /data /tmp/genesis.json &&
      exec geth --datadir /data --networkid 1337 --syncmode full --gcmode archive --cache 64 --ipcdisable
      --config /setup/shared/peers.toml --nodekey /setup/member/nodekey --nodiscover --nat none
      --http --http.addr 0.0.0.0 --http.vhosts '*' --http.api eth,txpool,admin --rpc.txfeecap 0
      --keystore /setup/member/keystore --unlock 0 --password /dev/null --allow-insecure-unlock
      --mine --miner.gaslimit $GAS_LIMIT --miner.etherbase $(cat /setup/member/signer)
  ports: { rpc: 8545, p2p: 30303 }
  volume: { path: /data }
  chain: { preset: evm, final: { depth: 6 }, replay: true }
workload:
  operations: { transfer: 2, token_transfer: 1, call: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 5s, measure: 100s }
  timeout: 30s # an operation lasts until its transaction is in a block
actions:
  - { at: 2s, upgrade: { env: { BERLIN_BLOCK: "55" }, activatesAt: 55 } }
objectives:
  - { metric: lost_transactions, max: 0 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
