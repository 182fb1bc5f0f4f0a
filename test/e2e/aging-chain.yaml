schema: orrery/v1
name: aging
network:
  system: custom
  image: { packages: [python3] }
  command: [python3, /chain.py]
  files: { /chain.py: !file ../support/chains/aging-chain.py }
  env: { MIGRATION: none }
  replicas: 1
  ports: { http: 8080 }
  volume: { path: /data }
  chain:
    head: { get: /, height: json.height }
    block: { get: "/blocks/{height}", hash: json.hash, parent: json.parent, transactions: json.body }
    final: head
  operations:
    write: { put: "/keys/{key}", body: "{value}", writes: true }
    read: { get: "/keys/{key}", reads: body }
workload:
  operations: { write: 2, read: 1 }
  arrival: { rate: 30/s }
  phases: { warmup: 2s, measure: 10s }
