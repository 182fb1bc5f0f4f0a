#!/bin/sh
# Starts CometBFT with its own test application, with snapshots, pruning and vote extensions.
set -eu
sed -e 's/127.0.0.1:26657/0.0.0.0:26657/' -e 's/^timeout_commit = .*/timeout_commit = "500ms"/' \
  -e "s/^adaptive_sync = .*/adaptive_sync = $ADAPTIVE_SYNC/" -i /data/config/config.toml
sed -i 's/"app": "0"/"app": "1"/' /data/config/genesis.json # state sync compares it with the application's version
mkdir -p /data/app
cat >/tmp/app.toml <<EOF
chain_id = "hunt"
protocol = "builtin"
dir = "/data/app"
persist_interval = ${PERSIST_INTERVAL:-1}
snapshot_interval = 5
retain_blocks = 100
vote_extensions_enable_height = ${VOTE_EXTENSIONS_HEIGHT:-1}
EOF
exec node /tmp/app.toml # test/e2e/node, not Node.js
