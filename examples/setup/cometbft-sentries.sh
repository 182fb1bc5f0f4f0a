#!/bin/sh
# Runs after cometbft.sh, which configures the validators. The sentries connect to the validators, and the full node
# connects only to the sentries.
set -eu

# Prints the peer address of each host. Usage: addresses <folder with the nodes' folders> <host>...
addresses() {
  folder=$1 ordinal=0; shift
  for host; do echo "$(CMTHOME=$folder/$ordinal cometbft show-node-id)@$host:26656"; ordinal=$((ordinal + 1)); done
}

# Creates the keys of a group's nodes, with the validators' genesis and settings. Usage: create <group> <peer>...
create() {
  group=$1; shift
  peers=$(echo "$@" | tr ' ' ,)
  for home in /setup/$group/*; do
    CMTHOME=$home cometbft init
    cp /setup/0/config/genesis.json $home/config
    sed "s/^persistent_peers = .*/persistent_peers = \"$peers\"/" /setup/0/config/config.toml >$home/config/config.toml
  done
}

create sentry $(addresses /setup $ORRERY_MEMBERS)
create rpc $(addresses /setup/sentry $ORRERY_GROUP_SENTRY)
