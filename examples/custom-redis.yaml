# yaml-language-server: $schema=../schema/experiment.schema.json
# Redis with two replicas, called over its own protocol by connectors/redis.ts. The primary stores nothing on disk: after a kill it
# restarts empty, the replicas copy the empty state, and the run fails. With a log on disk, the run passes:
#   npx orrery run custom-redis.yaml --set network.env.LOG=yes
schema: orrery/v1
name: redis
seed: 7
network:
  system: custom
  image: { packages: [redis-server, dash] }
  replicas: 3
  command:
    - dash
    - -c
    - |
      test {ordinal} = 0 || set -- --replicaof {members[0].host} 6379
      exec redis-server --dir /data --save "" --appendonly $LOG --appendfsync always --protected-mode no "$@"
  env: { LOG: "no" }
  ports: { redis: 6379 }
  volume: { path: /data }
  connector: !file connectors/redis.ts
  role: { call: role, leader: body == 'master' }
  operations:
    set: { call: set, writes: true }
    get: { call: get, reads: body }
workload:
  operations: { set: 1, get: 4 }
  arrival: { rate: 200/s }
  phases: { warmup: 3s, measure: 15s }
faults:
  - { at: 5s, kind: kill, target: { role: leader } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
