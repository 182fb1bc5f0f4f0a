# yaml-language-server: $schema=../../schema/experiment.schema.json
# When all members crash, JetStream can forget a stream, although every write was synced.
# Source: https://github.com/nats-io/nats-server/issues/6888
# Fixed: --set 'network.image={pull: "nats:2.10.23-alpine", go: github.com/nats-io/nats-server/v2@v2.10.23}'
schema: orrery/v1
name: nats-6888
network:
  system: custom
  image: { pull: "nats:2.10.22-alpine", go: github.com/nats-io/nats-server/v2@v2.10.22 }
  replicas: 3
  cpu: 200m
  command:
    [
      nats-server,
      --config=/nats.conf,
      "--name={name}",
      "--routes={members.map(m, 'nats://' + m.host + ':6222').join(',')}",
    ]
  files:
    /nats.conf: |
      cluster { name: load, port: 6222 }
      jetstream { store_dir: /data, sync_interval: $SYNC_INTERVAL }
  env: { SYNC_INTERVAL: always }
  ports: { client: 4222, peer: 6222 }
  volume: { path: /data, storage: 1Gi }
  connector: !file ../connectors/nats.ts
  prepare: { call: create }
  chain:
    head: { call: last, height: body }
    block: { call: entry, entry: body }
    final: head
    settle: 20s
  operations:
    publish: { call: publish, transaction: value }
workload:
  operations: { publish: 1 }
  arrival: { rate: 20/s }
  phases: { warmup: 1s, measure: 22s }
faults:
  - { at: 3s, kind: kill, target: { share: 1 } }
objectives:
  - { metric: lost_entries, max: 0 }
  - { metric: success_ratio, min: 0.1 } # replaces the default of 50 %: the restart of all members takes most of the run
