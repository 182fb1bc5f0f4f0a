#!/bin/sh
# Runs after cometbft.sh. Enables libp2p, and makes all other members persistent peers of each member.
set -eu
sed -i -e '/^\[p2p.libp2p\]/,/^enabled/s/^enabled = .*/enabled = true/' -e 's/bootstrap_peers = \[\]//' /setup/*/config/config.toml
ordinal=0
for host in $ORRERY_MEMBERS; do
  id=$(CMTHOME=/setup/$ordinal cometbft show-node-id --libp2p)
  for home in /setup/[0-9]*; do
    [ "$home" = /setup/$ordinal ] ||
      printf '\n[[p2p.libp2p.bootstrap_peers]]\nhost = "%s"\nid = "%s"\npersistent = true\n' "$host:26656" "$id" >>"$home/config/config.toml"
  done
  ordinal=$((ordinal + 1))
done
