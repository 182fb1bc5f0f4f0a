# Searches a current NATS JetStream, which syncs every write, for unknown bugs. See docs/known-bugs.md.
schema: orrery/study/v1
experiment: ../known-bugs/nats-6888.yaml
set:
  name: hunt-nats
  network.image: { pull: "nats:2.15.4-alpine", go: github.com/nats-io/nats-server/v2@v2.15.4 }
break: { with: [kill, power, pause, partition, delay, loss, clock], for: 1h, recover: 30s }
