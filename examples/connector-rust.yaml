# yaml-language-server: $schema=../schema/experiment.schema.json
# A connector in Rust: the `redis` crate calls a Redis server that syncs every write to disk.
# Build it before the first run and after each edit: sh connectors/redis-rust/build.sh
schema: orrery/v1
name: connector-rust
network:
  system: custom
  image: { packages: [redis-server] }
  replicas: 1
  command: [redis-server, --dir, /data, --appendonly, "yes", --appendfsync, always, --protected-mode, "no"]
  ports: { redis: 6379 }
  volume: { path: /data }
  connector:
    # Without Rust on this machine, use the Dockerfile instead: { build: ./connectors/redis-rust }
    image: { files: { /usr/local/bin/connector: ./connectors/redis-rust/target/connector } }
    command: [connector]
  operations:
    set: { call: set, writes: true }
    get: { call: get, reads: body }
workload:
  operations: { set: 1, get: 4 }
  arrival: { rate: 50/s }
  phases: { warmup: 3s, measure: 35s }
faults:
  - { at: 3s, kind: kill, target: { ordinals: [0] } }
  - { at: 20s, for: 5s, kind: pause, target: { ordinals: [0] } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
