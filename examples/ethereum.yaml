# yaml-language-server: $schema=../schema/experiment.schema.json
# Four Ethereum nodes with proof of stake. Each runs geth, and Lodestar with 8 of the 32 validators, whose keys are public.
# A slot lasts 2 s and an epoch 16 s. A block becomes final after two to three epochs, if 2/3 of the stake votes.
schema: orrery/v1
name: ethereum
network:
  system: custom
  replicas: 4
  containerName: execution
  image: { pull: "ethereum/client-go:v1.17.11", go: github.com/ethereum/go-ethereum/cmd/geth@v1.17.11 }
  cpu: 100m
  cpuLimit: "1"
  memory: 512Mi
  files: { /setup.sh: !file setup/ethereum.sh }
  setup: { command: [sh, /setup.sh], startsIn: 75s }
  init: [{ command: [geth, --cache=16, init, --datadir=/data/geth, /setup/shared/genesis.json] }]
  command: [geth, --datadir=/data/geth, --networkid=1337, --syncmode=full, --cache=64, --ipcdisable,
    --config=/setup/shared/peers.toml, --nodekey=/setup/member/nodekey, --nodiscover, --nat=none,
    --authrpc.jwtsecret=/setup/member/jwtsecret, --http, --http.addr=0.0.0.0, --http.vhosts=*, "--http.api=eth,txpool,admin"]
  ports: { rpc: 8545, p2p: 30303 }
  volume: { path: /data }
  containers:
    consensus:
      image: { npm: [node@18.20.8, "@chainsafe/lodestar@1.5.1"] }
      cpu: 150m
      cpuLimit: "1"
      memory: 512Mi
      ports: { beacon: 9596, libp2p: 9000 }
      volume: { path: /data }
      files: { /peers.sh: !file setup/ethereum-peers.sh }
      env:
        VALIDATORS: "{int(ordinal) * 8}..{int(ordinal) * 8 + 7}"
        PEERS: "{members.filter(m, m.ordinal != ordinal).map(m, m.host).join(' ')}"
      command:
        - sh
        - -c
        - |
          sh /peers.sh &
          cd /tmp && exec lodestar dev --dataDir /data/lodestar --jwt-secret /setup/member/jwtsecret \
            --genesisTime $ORRERY_START_TIME --genesisEth1Hash $(cat /setup/shared/genesis-hash) \
            --genesisValidators {size(members) * 8} --startValidators $VALIDATORS --params.SECONDS_PER_SLOT 2 \
            --params.ALTAIR_FORK_EPOCH 0 --params.BELLATRIX_FORK_EPOCH 0 --params.CAPELLA_FORK_EPOCH 0 \
            --params.TERMINAL_TOTAL_DIFFICULTY 0 --discv5 false --subscribeAllSubnets --chain.blsVerifyAllMainThread \
            --execution.urls http://127.0.0.1:8551 --rest.address 0.0.0.0 --rest.namespace '*' --logFileLevel info
  afterStart: # The load starts once an epoch is final.
    command:
      - sh
      - -c
      - until wget -qO- http://{members[0].host}:9596/eth/v1/beacon/states/head/finality_checkpoints |
        grep -q 'finalized":."epoch":"[1-9]'; do sleep 2; done
  chain: { preset: evm, final: finalized, settle: 3m }
workload:
  operations: { transfer: 8, token_transfer: 1, call: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 5s, measure: 90s }
  timeout: 60s # an operation lasts until its transaction is in a block
faults:
  - { at: 5s, for: 4s, kind: kill, target: { ordinals: [1] }, container: execution }
  - { at: 40s, for: 16s, kind: partition, links: { isolate: { ordinals: [3] } } }
objectives:
  - { metric: lost_transactions, max: 0 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
