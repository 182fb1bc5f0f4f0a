# yaml-language-server: $schema=../../schema/experiment.schema.json
# With the write concern `w: 1`, the default before MongoDB 5.0, an isolated primary acknowledges writes and later rolls them back.
# Source: https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/
# Fixed: --set 'network.operations.set.call=setMajority'
schema: orrery/v1
name: mongodb-rollback
network:
  system: custom
  image: { pull: "mongo:5.0.3", conda: [mongodb=5.0.3] }
  replicas: 3
  cpu: 300m
  memory: 512Mi
  command:
    [mongod, --replSet=load, --bind_ip_all, --dbpath=/data/db, --wiredTigerCacheSizeGB=0.25, --oplogSize=50, --quiet]
  ports: { client: 27017 }
  volume: { path: /data/db, storage: 2Gi }
  connector: !file ../connectors/mongodb.ts
  prepare: { call: initiate }
  role: { call: role, leader: body == 'primary' }
  operations:
    set: { call: set, writes: true }
    get: { call: get, reads: body, mayBeStale: true }
workload:
  operations: { set: 1 }
  arrival: { rate: 30/s }
  phases: { warmup: 1s, measure: 16s }
faults:
  - { at: 3s, for: 8s, kind: partition, links: { isolate: { role: leader } } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: success_ratio, min: 0.1 } # replaces the default of 50 %: majority writes can fail for as long as the partition lasts
