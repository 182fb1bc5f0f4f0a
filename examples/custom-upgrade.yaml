# yaml-language-server: $schema=../schema/experiment.schema.json
# A rolling upgrade of etcd under load: one member first, then all. The leader is killed while versions are mixed.
schema: orrery/v1
name: etcd-upgrade
seed: 7
network:
  system: custom
  image: { packages: [etcd-server] }
  replicas: 3
  command:
    - etcd
    - --name={name}
    - --data-dir=/data/etcd
    - --listen-client-urls=http://0.0.0.0:2379
    - --advertise-client-urls=http://{host}:2379
    - --listen-peer-urls=http://0.0.0.0:2380
    - --initial-advertise-peer-urls=http://{host}:2380
    - --initial-cluster={members.map(m, m.name + '=http://' + m.host + ':2380').join(',')}
  ports: { client: 2379, peer: 2380 }
  volume: { path: /data, storage: 1Gi }
  ready: { get: /health }
  role: { post: /v3/maintenance/status, json: {}, id: json.header.member_id, leader: json.leader }
  operations:
    put:
      post: /v3/kv/put
      json: { key: "{key.base64()}", value: "{value.base64()}" }
      writes: true
    get:
      post: /v3/kv/range
      json: { key: "{key.base64()}" }
      reads: json.kvs[0].value.unbase64()
      absent: "!has(json.kvs)"
workload:
  operations: { put: 1, get: 4 }
  arrival: { rate: 100/s }
  phases: { warmup: 3s, measure: 60s }
  parameters: { keys: 1000 }
actions: # this upgrade only changes settings; set `image` to upgrade the program
  - { at: 5s, upgrade: { env: { ETCD_SNAPSHOT_COUNT: "5000" }, members: 1 } }
  - { at: 25s, upgrade: { env: { ETCD_SNAPSHOT_COUNT: "5000" } } }
faults:
  - { at: 18s, kind: kill, target: { role: leader } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
  - { metric: gap, max: 10s }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
