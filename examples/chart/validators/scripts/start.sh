#!/bin/sh
# Starts the validator with the keys of this pod. The arguments are the host names of all validators.
set -eu
ordinal=${HOSTNAME##*-}
mkdir -p "$CMTHOME/config" "$CMTHOME/data"
cp /keys/genesis.json "$CMTHOME/config"
for file in config.toml node_key.json priv_validator_key.json; do cp "/keys/$ordinal-$file" "$CMTHOME/config/$file"; done
state=$CMTHOME/data/priv_validator_state.json
[ -s "$state" ] || echo '{"height": "0", "round": 0, "step": 0}' >"$state"

# CometBFT resolves the names of its peers only once.
for peer; do
  until nslookup -type=a "$peer" >/dev/null 2>&1; do
    echo "waiting for $peer"
    sleep 1
  done
done
exec cometbft node --proxy_app=persistent_kvstore --rpc.laddr=tcp://0.0.0.0:26657 --log_level="$LOG_LEVEL"
