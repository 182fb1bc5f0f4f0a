# `npx orrery new cometbft` writes a copy of this experiment that you can edit.
extends: node_modules/orrery/examples/cometbft.yaml
