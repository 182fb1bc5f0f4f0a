#!/bin/sh
# Writes the keys, genesis and configuration of each member and twin to /setup/<ordinal>. It turns evidence off,
# because the kvstore application would take the voting weight of twins away.
set -eu; set -- $ORRERY_TWINS; twins=$#; set -- $ORRERY_MEMBERS
CMTHOME=/tmp/cometbft cometbft testnet --v $# --n $twins --o /setup --node-dir-prefix "" \
  $(printf -- '--hostname %s ' $ORRERY_MEMBERS $ORRERY_TWINS)
awk 'BEGIN { split(ENVIRON["ORRERY_WEIGHTS"], weights) } /"power"/ { sub(/[0-9]+/, weights[++n]) }
  /"max_bytes": "1048576"/ { sub(/[0-9]+/, 0) } 1' /setup/0/config/genesis.json >/tmp/genesis.json
for config in /setup/*/config; do cp /tmp/genesis.json $config; done
sed -i -e 's/^pex = .*/pex = false/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
  -e 's/^timeout_broadcast_tx_commit = .*/timeout_broadcast_tx_commit = "60s"/' \
  -e 's/^max_subscription_clients = .*/max_subscription_clients = 1000/' \
  -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
