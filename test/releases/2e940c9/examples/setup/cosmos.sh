#!/bin/sh
# Writes the keys, genesis and configuration of each member to /setup/<ordinal>.
set -eu
app() { wasmd "$@" --home "$home" 2>/tmp/errors || { cat /tmp/errors >&2 && exit 1; }; }
keyring="--keyring-backend test --keyring-dir /tmp/keys"
genesis=/setup/0/config/genesis.json
field() { echo "$2" | cut -d ' ' -f $(($1 + 1)); }

home=/setup/0 && app init member-0 --chain-id orrery >/dev/null
coins='[{"denom": "stake", "amount": "1000000000000"}, {"denom": "utest", "amount": "1000000000000"}]'
accounts=$(printf ", {\"address\": \"%s\", \"coins\": $coins}" $ORRERY_ACCOUNTS)
echo "[${accounts#,}]" >/tmp/accounts.json
app genesis bulk-add-genesis-account /tmp/accounts.json

ordinal=0 peers=
mkdir /tmp/gentx
for host in $ORRERY_MEMBERS; do
  home=/setup/$ordinal
  [ $ordinal = 0 ] || { app init member-$ordinal --chain-id orrery >/dev/null && cp $genesis $home/config; }
  app keys import-hex member-$ordinal "$(field $ordinal "$ORRERY_OPERATOR_KEYS")" $keyring
  app genesis gentx member-$ordinal "$(field $ordinal "$ORRERY_WEIGHTS")000000000stake" $keyring \
    --chain-id orrery --ip 127.0.0.1 --output-document /tmp/gentx/$ordinal.json
  peers="$peers,$(app comet show-node-id)@$host:26656"
  ordinal=$((ordinal + 1))
done
home=/setup/0 && app genesis collect-gentxs --gentx-dir /tmp/gentx >/dev/null
# Only four candidates get a seat. The periods suit a run, and are set last because gentx refuses so short a jail time.
set_parameter() { sed -i -E "s/(\"$1\": )[^,]*/\1$2/" $genesis; }
set_parameter max_validators 4
set_parameter unbonding_time '"60s"'
set_parameter signed_blocks_window '"20"'
set_parameter downtime_jail_duration '"10s"'
set_parameter voting_period '"10s"'
set_parameter expedited_voting_period '"5s"'
for config in /setup/[1-9]*/config; do cp $genesis $config; done
sed -i -e "s/^persistent_peers = .*/persistent_peers = \"${peers#,}\"/" -e 's/^pex = .*/pex = false/' \
  -e 's/^timeout_commit = .*/timeout_commit = "1s"/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
  -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
