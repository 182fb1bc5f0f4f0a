# yaml-language-server: $schema=../schema/experiment.schema.json
# Objectives on application metrics and logs: the time that etcd takes to write its log to disk, and a log line that must never
# appear. The leader is killed as soon as a member has saved a snapshot. The report shows all of this side by side.
schema: orrery/v1
name: etcd-metrics
seed: 7
network:
  system: custom
  image: { packages: [etcd-server] } # or an image from a registry: quay.io/coreos/etcd:v3.4.23
  replicas: 3
  command:
    - etcd
    - --name={name}
    - --data-dir=/data/etcd
    - --snapshot-count=400
    - --listen-client-urls=http://0.0.0.0:2379
    - --advertise-client-urls=http://{host}:2379
    - --listen-peer-urls=http://0.0.0.0:2380
    - --initial-advertise-peer-urls=http://{host}:2380
    - --initial-cluster={members.map(m, m.name + '=http://' + m.host + ':2380').join(',')}
  ports: { client: 2379, peer: 2380 }
  volume: { path: /data, storage: 1Gi }
  ready: { get: /health }
  metrics: { port: client, path: /metrics }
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
  phases: { warmup: 10s, measure: 30s }
faults:
  - { at: { log: saved snapshot, by: 25s }, kind: kill, target: { role: leader } }
objectives:
  - { metric: lost_writes, max: 0 }
  - promql: histogram_quantile(0.5, sum by (le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[20s])))
    max: 0.5
  - { log: "panic|data is corrupted", max: 0 }
observe:
  charts:
    Leader changes seen: max by (pod) (etcd_server_leader_changes_seen_total)
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
