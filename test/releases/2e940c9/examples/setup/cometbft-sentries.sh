#!/bin/sh
# Runs after cometbft.sh, which configures the validators. The full node reaches them only through the sentries.
set -eu
for home in /setup/sentry/* /setup/rpc/*; do CMTHOME=$home cometbft init; done

# Prints the peer address of each host. Usage: addresses <folder with the nodes' folders> <host>...
addresses() {
  folder=$1 ordinal=0; shift
  for host; do echo "$(CMTHOME=$folder/$ordinal cometbft show-node-id)@$host:26656"; ordinal=$((ordinal + 1)); done
}

# Gives the nodes of a group the validators' genesis and settings, with other peers. Usage: configure <group> <peer>...
configure() {
  group=$1; shift
  peers=$(echo "$@" | tr ' ' ,)
  for config in /setup/$group/*/config; do
    cp /setup/0/config/genesis.json $config
    sed "s/^persistent_peers = .*/persistent_peers = \"$peers\"/" /setup/0/config/config.toml >$config/config.toml
  done
}

# The sentries also dial the full node. CometBFT resolves a peer's name only once, so the full node would never find a
# sentry that has restarted with a new IP address.
configure sentry $(addresses /setup $ORRERY_MEMBERS) $(addresses /setup/rpc $ORRERY_GROUP_RPC)
configure rpc $(addresses /setup/sentry $ORRERY_GROUP_SENTRY)
