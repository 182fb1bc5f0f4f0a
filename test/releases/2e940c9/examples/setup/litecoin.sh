#!/bin/sh
# Mines the first blocks offline, and creates a wallet with 20 coins for each member. Every member gets all wallets.
set -eu
cli() { litecoin-cli -conf=/litecoin.conf -datadir=/data "$@"; }
ordinals=$(seq 0 $(($(echo "$ORRERY_MEMBERS" | wc -w) - 1)))

/usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -connect=0 -printtoconsole=0 &
until cli getblockcount >/dev/null 2>&1; do
  kill -0 $! # fails if the node has exited
  sleep 1
done
for ordinal in $ordinals; do
  cli -named createwallet wallet_name="member-$ordinal" load_on_startup=true
  cli -rpcwallet="member-$ordinal" -generate 20 >/dev/null
done
cli generatetodescriptor 100 'raw(51)' >/dev/null # a mining reward can be spent after 100 blocks
cli stop
wait $!

for ordinal in $ordinals; do cp -R /data/regtest "/setup/$ordinal/"; done
