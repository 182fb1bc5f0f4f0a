# yaml-language-server: $schema=../schema/experiment.schema.json
# A connector in TypeScript with its own packages and files: it calls etcd through gRPC, with mutual TLS from `setup`.
# Install the packages first: npm install --prefix connectors/etcd-typescript
schema: orrery/v1
name: connector-typescript
network:
  system: custom
  image: { packages: [etcd-server, openssl] }
  replicas: 3
  cpu: 150m
  cpuLimit: 500m
  files: { /setup.sh: !file setup/etcd-tls.sh }
  setup: { command: [sh, /setup.sh] }
  command:
    - etcd
    - --name={name}
    - --data-dir=/data/etcd
    - --listen-client-urls=https://0.0.0.0:2379
    - --advertise-client-urls=https://{host}:2379
    - --client-cert-auth
    - --trusted-ca-file=/setup/shared/ca.crt
    - --cert-file=/setup/member/server.crt
    - --key-file=/setup/member/server.key
    - --listen-peer-urls=http://0.0.0.0:2380
    - --initial-advertise-peer-urls=http://{host}:2380
    - --initial-cluster={members.map(m, m.name + '=http://' + m.host + ':2380').join(',')}
    - --listen-metrics-urls=http://0.0.0.0:2381
  ports: { client: 2379, peer: 2380, health: 2381 }
  volume: { path: /data }
  ready: { get: /health, port: health }
  connector:
    module: ./connectors/etcd-typescript/connector.ts
    files: [./connectors/etcd-typescript/etcd.proto]
  role: { call: status, id: json.header.memberId, leader: json.leader }
  operations:
    put: { call: put, writes: true }
    get: { call: get, reads: body }
workload:
  operations: { put: 1, get: 4 }
  arrival: { rate: 50/s }
  phases: { warmup: 3s, measure: 35s }
faults:
  - { at: 3s, kind: kill, target: { role: leader } }
  - { at: 20s, for: 5s, kind: partition, links: { isolate: { role: leader } } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { metric: linearizable, min: 1 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
