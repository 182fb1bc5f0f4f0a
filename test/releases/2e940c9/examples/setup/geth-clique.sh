#!/bin/sh
# Writes the genesis and the list of peers to /setup/shared, and a new signer key and node key to /setup/<ordinal>.
# A twin gets only a node key; `twins.share: [keystore, signer]` adds the signer of its member.
set -eu
geth() { command geth --verbosity 1 --cache 16 "$@"; }
address() { grep -o '"address":"[0-9a-f]*' "$1"/keystore/* | cut -d '"' -f 4; }
balances=$(printf ',"%s": {"balance": "1000000000000000000000000"}' $ORRERY_ACCOUNTS)

mkdir /tmp/signers
for host in $ORRERY_MEMBERS; do
  geth account new --datadir /tmp/new --lightkdf --password /dev/null
  mv /tmp/new "/tmp/signers/$(address /tmp/new)"
done

# Signers take turns in the order of their addresses, and members get the keys in that order.
set -- $(ls /tmp/signers)
cat >/setup/shared/genesis.json <<END
{
  "config": {
    "chainId": 1337, "clique": {"period": 2, "epoch": 30000},
    "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "byzantiumBlock": 0,
    "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0
  },
  "difficulty": "1", "gasLimit": "$GAS_LIMIT", "alloc": {${balances#,}},
  "extraData": "0x$(printf %064d 0)$(printf %s "$@")$(printf %0130d 0)"
}
END

geth init --datadir /tmp/chain /setup/shared/genesis.json
ordinal=0
for signer; do
  cp -R "/tmp/signers/$signer/keystore" /setup/$ordinal/
  echo "0x$signer" >/setup/$ordinal/signer
  ordinal=$((ordinal + 1))
done
ordinal=0 peers=
for host in $ORRERY_MEMBERS $ORRERY_TWINS; do
  # A start without peers creates a node key and prints its public key.
  enode=$(geth --datadir /tmp/chain --networkid 1337 --nodiscover --nat none --maxpeers 0 --port 0 --ipcdisable \
    --exec admin.nodeInfo.enode console)
  mv /tmp/chain/geth/nodekey /setup/$ordinal/
  peers="$peers,${enode%@*}@$host:30303\""
  ordinal=$((ordinal + 1))
done
printf '[Node.P2P]\nStaticNodes = [%s]\n' "${peers#,}" >/setup/shared/peers.toml
