# yaml-language-server: $schema=../../schema/experiment.schema.json
# A single etcd member acknowledges a write before its log is synced. A slow disk widens that window, and a power failure hits it.
# Source: https://github.com/etcd-io/etcd/issues/14370
# Fixed: --set 'network.image={pull: "quay.io/coreos/etcd:v3.4.23", packages: [etcd-server]}'
schema: orrery/v1
name: etcd-14370
network:
  system: custom
  image: { pull: "quay.io/coreos/etcd:v3.4.16", conda: [etcd=3.4.16] }
  replicas: 1
  command:
    - etcd
    - --data-dir=/data/etcd
    - --listen-client-urls=http://0.0.0.0:2379
    - --advertise-client-urls=http://{host}:2379
  ports: { client: 2379 }
  volume: { path: /data, storage: 1Gi }
  ready: { get: /health }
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
  operations: { put: 4, get: 1 }
  arrival: { rate: 100/s }
  phases: { warmup: 1s, measure: 25s }
faults: # three times, because the first delayed sync can be one of the database instead of the log
  - { at: 1s, for: 4s, kind: disk, sync: 5s, target: { ordinals: [0] }, repeat: { every: 8s, times: 3 } }
  - { at: 3s, kind: power, target: { ordinals: [0] }, repeat: { every: 8s, times: 3 } }
objectives:
  - { metric: lost_writes, max: 0 }
