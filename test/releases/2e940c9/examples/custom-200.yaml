# yaml-language-server: $schema=../schema/experiment.schema.json
# 200 small members are split into halves, and later a tenth of them is killed. Each member is only a web server, so that two cores
# can carry them. Use this experiment to check that a cluster is large enough before you try your own program: docs/guides/large-networks.md.
schema: orrery/v1
name: custom-200
seed: 7
network:
  system: custom
  image: { packages: [busybox] }
  replicas: 200
  command: [busybox, httpd, -f, -p, "8080", -h, /srv]
  files: { /srv/index.html: up }
  cpu: 5m
  cpuLimit: 500m
  memory: 16Mi
  ports: { http: 8080 }
  operations:
    get: { get: / }
workload:
  operations: { get: 1 }
  arrival: { rate: 20/s }
  phases: { warmup: 20s, measure: 180s }
faults:
  - { at: 10s, for: 20s, kind: partition, links: halves }
  - { at: 45s, kind: kill, target: { share: 0.1 } }
objectives:
  - { metric: success_ratio, min: 0.99 }
