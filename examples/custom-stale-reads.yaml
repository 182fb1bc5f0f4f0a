# yaml-language-server: $schema=../schema/experiment.schema.json
# Stale reads from etcd: a v2 API read is served by one member, which may not know yet that the others have moved on without it.
# The run fails, and the report shows the shortest history that proves it. With quorum=true, the run passes:
#   npx orrery run custom-stale-reads.yaml --set 'network.operations.get.get=/v2/keys/{key}?quorum=true'
schema: orrery/v1
name: etcd-v2
seed: 7
network:
  system: custom
  image: { packages: [etcd-server] } # or an image from a registry: quay.io/coreos/etcd:v3.4.23
  replicas: 3
  command:
    - etcd
    - --enable-v2=true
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
    put: { put: "/v2/keys/{key}", form: { value: "{value}" }, writes: true }
    get: { get: "/v2/keys/{key}", reads: json.node.value }
workload:
  operations: { put: 1, get: 4 }
  arrival: { rate: 100/s }
  phases: { warmup: 3s, measure: 25s }
  parameters: { keys: 20 }
faults:
  - { at: 5s, for: 10s, kind: partition, links: { isolate: { role: leader } } }
objectives:
  - { metric: linearizable, min: 1 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
