# `npx orrery eks up chain.yaml` creates the cluster, which costs money, and pushes the images.
config:
  orrery:target: eks
  orrery:options:
    region: us-east-1
