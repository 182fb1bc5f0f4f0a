#!/bin/sh
# Starts a geth node that knows only the bootnode. A node that has a signer key from `setup` also seals blocks.
set -eu
geth --cache 64 init --datadir /data /setup/shared/genesis.json
if [ -f /setup/member/signer ]; then
  set -- "$@" --keystore /setup/member/keystore --unlock 0 --password /dev/null --allow-insecure-unlock \
    --mine --miner.gaslimit "$GAS_LIMIT" --miner.etherbase "$(cat /setup/member/signer)"
fi
# Without --gcmode archive, a killed signer restarts at an old block and seals a branch from there.
exec geth --datadir /data --networkid 1337 --syncmode full --gcmode archive --cache 64 --ipcdisable \
  --bootnodes "enode://$(cat /setup/shared/bootnode)@$BOOTNODE" --rpc.txfeecap 0 \
  --http --http.addr 0.0.0.0 --http.vhosts '*' --http.api eth,net,web3,txpool \
  --ws --ws.addr 0.0.0.0 --ws.port 8545 --ws.api eth,net,web3 "$@"
