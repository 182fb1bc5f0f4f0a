# `npx orrery new cometbft` writes a copy of this experiment that you can edit.
# For an EVM chain with a bootnode, an RPC node, a web app and Prometheus, extend evm-stack.yaml instead.
extends: node_modules/orrery/examples/cometbft.yaml
