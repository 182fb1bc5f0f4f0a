# yaml-language-server: $schema=../../schema/experiment.schema.json
# A node exits if one of its RPC servers is briefly behind the trusted height when state sync starts. See docs/findings/hunt.md.
schema: orrery/v1
name: cometbft-lagging-witness
network:
  system: custom
  image: { go: github.com/cometbft/cometbft/test/e2e/node@v0.40.1 }
  replicas: 4
  cpu: 150m
  files:
    /setup.sh: !file ../setup/cometbft.sh
    /state-sync.sh: !file ../setup/cometbft-state-sync.sh
    /start.sh: !file ../setup/cometbft-test-app.sh
  setup:
    image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
    command: [sh, /setup.sh]
    copyTo: /data
  command: [sh, -c, sh /state-sync.sh && exec sh /start.sh]
  env:
    CMTHOME: /data
    ADAPTIVE_SYNC: "false"
    TRUSTED_HEAD: highest # the run passes with lowest
    ORDINAL: "{ordinal}"
    RPC_SERVERS: "{members.filter(m, m.ordinal != ordinal).map(m, m.host + ':26657').join(' ')}"
  ports: { rpc: 26657, p2p: 26656 }
  volume: { path: /data }
  chain: { preset: cometbft, settle: 30s }
  operations:
    status: { get: /status }
workload:
  operations: { status: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 3s, measure: 55s }
faults:
  - { at: 3s, for: 11s, kind: kill, target: { ordinals: [1] } } # it returns a few blocks behind
  - { at: 8s, kind: kill, target: { ordinals: [3] } } # /state-sync.sh then deletes its databases, so it starts like a new node
