#!/bin/sh
# Writes the keys, the genesis and the configuration of each member to /setup/<ordinal>.
set -eu
set -- $ORRERY_MEMBERS
CMTHOME=/tmp/cometbft cometbft testnet --v $# --o /setup --node-dir-prefix "" $(printf -- '--hostname %s ' "$@")
sed -i \
  -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
  -e 's/^timeout_broadcast_tx_commit = .*/timeout_broadcast_tx_commit = "60s"/' \
  -e 's/^max_subscription_clients = .*/max_subscription_clients = 1000/' \
  -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' \
  -e 's/^pex = .*/pex = false/' \
  /setup/*/config/config.toml
