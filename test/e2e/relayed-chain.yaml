# The scenario restart-all needs several members, so the second member relays to the first. The image must have /node.py.
extends: aging-chain.yaml
network:
  replicas: 2
  cpu: 100m
  files: { /relay.py: !file ../support/chains/relay.py }
  command:
    - python3
    - "{ordinal == '0' ? '/node.py' : '/relay.py'}"
    - "{members[0].host}"
workload:
  arrival: { rate: 20/s }
