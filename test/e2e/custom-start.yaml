schema: orrery/v1
name: start
network:
  system: custom
  image: { packages: [python3] }
  replicas: 2
  cpu: 50m
  cpuLimit: 500m
  stableAddresses: true
  command: [python3, /node.py, "{address}", "{members.map(m, m.address).join(',')}"]
  ports: { http: 8080, gossip: 8080/udp }
  setup:
    startsIn: 40s
    groups: { boot: { copyTo: /data } }
    steps:
      # This image has no Python, and the step uses no shell.
      - { image: { files: { /unused: ./custom-start.py } }, command: [mkdir, "/tmp/time-$(ORRERY_START_TIME)"] }
      - { command: [python3, /setup.py, "{groups.boot[0].address}"] }
  afterStart: { command: [python3, /deploy.py] }
  env: { FAIL: "no" }
  groups:
    boot:
      relays: false
      cpu: 50m
      cpuLimit: 500m
      command: [python3, /node.py, "{address}"]
      ports: { http: 8080 }
      volume: { path: /data, storage: 64Mi }
      files: { /node.py: !file custom-start.py }
  files:
    /node.py: !file custom-start.py
    /setup.py: |
      import os, sys
      time = os.environ["ORRERY_START_TIME"]
      assert os.path.isdir("/tmp/time-" + time), "the steps got different start times"
      open("/setup/shared/genesis", "w").write(time + " " + sys.argv[1])
      for folder, hosts in [("/setup", "ORRERY_MEMBERS"), ("/setup/boot", "ORRERY_GROUP_BOOT")]:
          for ordinal, host in enumerate(os.environ[hosts].split()):
              open(f"{folder}/{ordinal}/key", "w").write(host.split(".")[0])
    /deploy.py: |
      import os, sys, time, urllib.request
      if os.environ["FAIL"] == "yes": sys.exit("the contract was rejected")
      start, boot = open("/setup/shared/genesis").read().split()
      assert time.time() >= int(start) and not os.path.exists("/setup/member")
      for host in [boot, *os.environ["ORRERY_MEMBERS"].split()]: urllib.request.urlopen(f"http://{host}:8080/deploy")
  operations: { ping: { get: /ping } } # This operation fails until afterStart has run.
workload: { operations: { ping: 1 }, arrival: { rate: 10/s }, phases: { warmup: 2s, measure: 12s } }
faults:
  - { at: 3s, kind: partition, for: 5s, links: { isolate: { ordinals: [0] } } }
objectives:
  - { metric: success_ratio, min: 1 }
