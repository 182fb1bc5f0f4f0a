schema: orrery/v1
name: ledger
network:
  system: custom
  image: { files: { /ledger: ./ledger } }
  command: [/ledger]
  replicas: 1
  cpu: 300m
  ports: { http: 8080 }
  volume: { path: /data }
  operations: { transfer: { post: /transfer } }
workload:
  operations: { transfer: 1 }
  arrival: { rate: 5/s }
  phases: { warmup: 2s, measure: 35s }
