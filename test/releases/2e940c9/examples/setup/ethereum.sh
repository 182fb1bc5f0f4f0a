#!/bin/sh
# Writes the genesis of the execution layer and the list of its peers to /setup/shared, and keys to /setup/<ordinal>.
# Each consensus client derives the beacon genesis from the start time and from the hash that is stored here.
set -eu
geth() { command geth --verbosity 1 --cache 16 "$@"; }
# Starts geth without peers, which creates a node key, and prints the value of an expression.
ask() {
  geth --datadir /tmp/chain --networkid 1337 --nodiscover --nat none --maxpeers 0 --port 0 --ipcdisable \
    --exec "console.log($1)" console | head -n 1
}

balances=$(printf ',"%s": {"balance": "1000000000000000000000000"}' $ORRERY_ACCOUNTS)
cat >/setup/shared/genesis.json <<END
{"difficulty": "0", "gasLimit": "30000000", "alloc": {${balances#,}}, "config": {
  "chainId": 1337, "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "eip170Block": 0,
  "byzantiumBlock": 0, "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0,
  "londonBlock": 0, "terminalTotalDifficulty": 0, "shanghaiTime": 0}}
END
geth init --datadir /tmp/chain /setup/shared/genesis.json

ordinal=0 peers=
for host in $ORRERY_MEMBERS; do
  enode=$(ask admin.nodeInfo.enode)
  mv /tmp/chain/geth/nodekey /tmp/chain/geth/jwtsecret /setup/$ordinal/
  peers="$peers,\"${enode%@*}@$host:30303\""
  ordinal=$((ordinal + 1))
done
printf '[Node.P2P]\nStaticNodes = [%s]\n' "${peers#,}" >/setup/shared/peers.toml
ask 'eth.getBlock(0).hash' >/setup/shared/genesis-hash
