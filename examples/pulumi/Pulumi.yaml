name: testnet
description: A network that must pass a run with faults
runtime:
  name: nodejs
  options:
    typescript: false # Node.js strips the types itself
main: index.mts
template:
  description: A blockchain network on Kubernetes, and a run with faults that ends in a verdict
