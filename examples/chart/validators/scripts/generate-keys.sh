#!/bin/sh
# Writes the keys, the genesis and the configuration for the host names in the arguments to /work/files.
set -eu
CMTHOME=/work/home cometbft testnet --v $# --o /work/nodes --node-dir-prefix "" $(printf -- '--hostname %s ' "$@")
mkdir /work/files
cp /work/nodes/0/config/genesis.json /work/files
for node in /work/nodes/*; do
  for file in config.toml node_key.json priv_validator_key.json; do
    cp "$node/config/$file" "/work/files/${node##*/}-$file"
  done
done
