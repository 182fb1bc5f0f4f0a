# A sound store under all three planned restarts. Its hook leaves a mark, which the next start reports.
schema: orrery/v1
name: planned-restarts
network:
  system: custom
  image: { packages: [python3] }
  replicas: 3
  command: [python3, -u, /store.py, "{ordinal}", "{members.map(m, m.host).join(',')}"]
  files: { /store.py: !file planned-store.py }
  cpu: 100m
  cpuLimit: "1"
  memory: 96Mi
  ports: { http: 8080 }
  volume: { path: /data, storage: 64Mi }
  ready: { get: /ready }
  live: { get: /live, every: 2s }
  preStop: [python3, -c, "open('/data/hook-ran', 'w')"]
  gracePeriod: 5s
  role: { get: /status, leader: json.isLeader }
  operations:
    put: { put: "/kv/{key}", body: "{value}", writes: true }
    get: { get: "/kv/{key}", reads: body }
workload:
  operations: { put: 1, get: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 2s, measure: 72s }
  parameters: { keys: 1000 }
faults:
  - { at: 3s, kind: evict, target: { ordinals: [0, 1] } }
  - { at: 28s, kind: rolling-restart }
  - { at: 60s, kind: stop, for: 2s, target: { role: leader } }
objectives:
  - { metric: forced_stops, max: 0 }
  - { metric: rollout_halt, max: 0s }
  - { log: found the mark of its hook, min: 6, max: 6 }
