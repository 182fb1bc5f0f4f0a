# yaml-language-server: $schema=../schema/experiment.schema.json
# A network of unmodified programs: etcd, called through its JSON gateway. Its leader is killed.
schema: orrery/v1
name: etcd
seed: 7
network:
  system: custom
  image: { packages: [etcd-server] } # or an image from a registry: quay.io/coreos/etcd:v3.4.23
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
  phases: { warmup: 3s, measure: 20s }
faults:
  - { at: 5s, kind: kill, target: { role: leader } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
  - { metric: failover, max: 10s }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
