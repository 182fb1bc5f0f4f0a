#!/bin/sh
# Runs a node and its miner. Regtest blocks need almost no work, so a pause stands for the hash rate:
# member 0 finds a block every 2 s, member 1 every 3 s, and member 2 every 4 s. The rewards go to no wallet.
while sleep $((ORDINAL + 2)); do
  litecoin-cli -conf=/litecoin.conf -datadir=/data generatetodescriptor 1 'raw(51)' >/dev/null
done &
# Debian's /usr/bin/litecoind is a wrapper that needs Perl and a home directory.
exec /usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -listen $PEERS
