# Searches a current NATS JetStream, which syncs every write, for unknown bugs. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../known-bugs/nats-6888.yaml
set:
  name: hunt-nats
  network.image: { pull: "nats:2.15.4-alpine", go: github.com/nats-io/nats-server/v2@v2.15.4 }
  network.files:
    /nats.conf: |
      cluster { name: load, port: 6222 }
      jetstream { store_dir: /data, sync_interval: always, meta_compact: 10, max_outstanding_catchup: 256KB }
  network.memory: 512Mi
vary:
  workload.parameters.valueSize: [32B, 16Ki] # a stream takes a snapshot after 8 MiB
faultSearch: { with: [kill, power, pause, partition, delay, loss, clock], crashPoints: true, for: 1h, recover: 30s }
