schema: orrery/v1
name: containers
network:
  system: custom
  image: { packages: [python3] }
  replicas: 2
  containerName: execution
  command: [python3, -u, /node.py, "8080", "{ip}"]
  env: { VERSION: one }
  cpu: 100m
  cpuLimit: 500m
  ports: { rpc: 8080 }
  volume: { path: /data, storage: 64Mi }
  files: { /node.py: !file containers-node.py, /role: execution }
  setup: { command: [python3, -c, "open('/setup/shared/genesis', 'w').write('genesis')"] }
  init:
    - command:
        [
          python3,
          -c,
          "import os; print(open('/setup/shared/genesis').read(), os.environ['VERSION'], file=open('/data/init', 'a'))",
        ]
    - { image: { packages: [dash] }, command: [dash, -c, "echo {name} >> /data/init"] }
  containers:
    consensus:
      command: [python3, -u, /node.py, "8081", "{ip}"]
      env: { VERSION: one }
      cpu: 100m
      cpuLimit: 500m
      ports: { beacon: 8081 }
      ready: { get: /ready }
      metrics: {}
      volume: { path: /data, folder: beacon }
      files: { /node.py: !file containers-node.py, /role: consensus }
    signer:
      image: { packages: [dash] }
      command: [dash, -c, "trap 'exit 0' TERM; echo signed > /tmp/signer; sleep 3600 & wait"]
      cpu: 10m
      memory: 16Mi
  operations:
    call: { get: /role, ok: body == 'execution' }
    attest: { get: /role, port: beacon, ok: body == 'consensus' }
workload: { operations: { call: 1, attest: 1 }, arrival: { rate: 10/s }, phases: { warmup: 2s, measure: 50s } }
observe: { logs: true }
actions:
  - { at: 1s, upgrade: { container: consensus, env: { VERSION: two } } }
  - { at: 32s, upgrade: { env: { VERSION: three }, members: 1 } }
objectives:
  - { metric: success_ratio, min: 0.9 }
  - { promql: 'max(node_port{container="consensus"})', min: 8081, max: 8081 }
