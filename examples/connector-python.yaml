# yaml-language-server: $schema=../schema/experiment.schema.json
# A connector in Python: PyMongo calls a MongoDB replica set with majority writes and linearizable reads.
schema: orrery/v1
name: connector-python
network:
  system: custom
  image: { pull: "mongo:7.0.34", conda: [mongodb=7.0.34] }
  replicas: 3
  cpu: 200m
  cpuLimit: "1"
  memory: 512Mi
  command:
    [mongod, --replSet=load, --bind_ip_all, --dbpath=/data/db, --wiredTigerCacheSizeGB=0.25, --oplogSize=50, --quiet]
  ports: { client: 27017 }
  volume: { path: /data/db, storage: 2Gi }
  connector:
    image: { conda: [python=3.12, pymongo=4.18.2], files: { /connector: ./connectors/mongodb-python } }
    command: [python3, /connector/main.py]
    env: { MEMBERS: "3" }
  prepare: { call: initiate }
  role: { call: role, leader: body == 'primary' }
  operations:
    write: { call: write, writes: true }
    read: { call: read, reads: body }
workload:
  operations: { write: 1, read: 1 }
  arrival: { rate: 20/s }
  phases: { warmup: 3s, measure: 50s }
faults:
  - { at: 3s, kind: kill, target: { role: leader } }
  - { at: 28s, for: 8s, kind: partition, links: { isolate: { role: leader } } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
