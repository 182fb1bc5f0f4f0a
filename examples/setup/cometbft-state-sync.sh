#!/bin/sh
# Makes member 3 discard its blocks at every restart and join by state sync. It keeps its signing state, so it cannot sign twice.
set -eu
[ "$ORDINAL" = 3 ] && [ -d /data/app ] || exit 0
for server in $RPC_SERVERS; do
  echo "waiting for a block from $server"
  until timeout 2 wget -qO- "http://$server/status" >/tmp/status && ! grep -q '"latest_block_height":"0"' /tmp/status; do sleep 1; done
done
latest() { sed "s/.*\"latest_block_$1\":\"\([^\"]*\)\".*/\1/" /tmp/status; }
rm -rf /data/app/* /data/data/*.db /data/data/cs.wal
sed -e '/^\[statesync\]/,/^enable/s/^enable = .*/enable = true/' -e 's/^discovery_time = .*/discovery_time = "5s"/' \
  -e "s/^rpc_servers = .*/rpc_servers = \"$(echo "$RPC_SERVERS" | tr ' ' ,)\"/" \
  -e "s/^trust_height = .*/trust_height = $(latest height)/" -e "s/^trust_hash = .*/trust_hash = \"$(latest hash)\"/" \
  -i /data/config/config.toml
