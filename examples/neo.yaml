# yaml-language-server: $schema=../schema/experiment.schema.json
# Four Neo validators (dBFT). A connector signs transfers with the chain's own Go SDK, and each worker has its own account.
schema: orrery/v1
name: neo
network:
  system: custom
  image: { go: github.com/nspcc-dev/neo-go/cli@v0.120.0 }
  replicas: 4
  cpu: 100m
  cpuLimit: 500m
  memory: 384Mi
  setup: { image: { go: ./connectors/neo-go }, command: [neo-go, setup] }
  command: [cli, node, --config-file, /setup/member/node.yml]
  ports: { rpc: 30333, p2p: 20333 }
  volume: { path: /data }
  connector: { image: { go: ./connectors/neo-go }, command: [neo-go] }
  chain:
    head: { call: head, height: body }
    block: { call: block, hash: json.hash, parent: json.parent, transactions: json.transactions }
    state: { call: state, value: body }
    final: head
    archive: true
  operations:
    transfer: { call: transfer, transaction: body } # the `transaction` of an answer takes precedence
workload:
  workers: 2
  operations: { transfer: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 5s, measure: 45s }
faults:
  - { at: 3s, for: 5s, kind: kill, target: { ordinals: [3] } }
  - { at: 25s, for: 6s, kind: partition, links: { between: [{ ordinals: [0, 1] }, { ordinals: [2, 3] }] } }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
