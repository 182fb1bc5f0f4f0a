# yaml-language-server: $schema=../schema/experiment.schema.json
# Five geth signers with Clique. During a partition, two of them seal a short branch, which they abandon afterwards.
# A minority of k signers seals at most k blocks and a reorg is at most 2k deep, so 6 blocks are a safe depth.
schema: orrery/v1
name: geth-clique
network:
  system: custom
  image: { pull: "ethereum/client-go:v1.13.15", go: github.com/ethereum/go-ethereum/cmd/geth@v1.13.15 }
  replicas: 5
  cpu: 150m
  memory: 384Mi
  files: { /setup.sh: !file setup/geth-clique.sh }
  env: { GAS_LIMIT: "30000000" }
  setup: { command: [sh, /setup.sh] }
  command: # without --gcmode archive, a killed signer restarts at an old block and seals a branch from there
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
  chain:
    preset: evm
    final: { depth: 6 }
    # This request lets a verdict name the member of a silent signer, instead of its address.
    validator: { post: /, json: { jsonrpc: "2.0", id: 1, method: eth_coinbase, params: [] }, id: json.result }
workload:
  operations: { transfer: 8, token_transfer: 1, call: 1 }
  arrival: { rate: 20/s }
  phases: { warmup: 10s, measure: 45s }
  timeout: 30s # an operation lasts until its transaction is in a block
faults:
  # The signers of the last two blocks must wait. Members 0 and 2 do not have consecutive turns, so one of them can seal.
  - { at: 15s, for: 10s, kind: partition, links: { between: [{ ordinals: [0, 2] }, { ordinals: [1, 3, 4] }] } }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: reorg_depth, max: 4 } # signers that seal out of turn also cause short reorgs
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
