#!/bin/sh
# Makes member 3 discard its blocks at every restart and join by state sync. It keeps its signing state, so it cannot sign twice.
set -eu
[ "$ORDINAL" = 3 ] && [ -d /data/app ] || exit 0
latest() { sed "s/.*\"latest_block_$1\":\"\([^\"]*\)\".*/\1/" /tmp/status; }
for server in $RPC_SERVERS; do
  echo "waiting for a block from $server" >&2
  until timeout 2 wget -qO /tmp/status "http://$server/status" && [ "$(latest height)" != 0 ]; do sleep 0.2; done
  echo "$(latest height) $(latest hash)"
done | sort -n >/tmp/heads
# By default, the member trusts a block that every server has.
[ "${TRUSTED_HEAD:-lowest}" = lowest ] || sort -nr -o /tmp/heads /tmp/heads
read -r height hash </tmp/heads
rm -rf /data/app/* /data/data/*.db /data/data/cs.wal
sed -e '/^\[statesync\]/,/^enable/s/^enable = .*/enable = true/' -e 's/^discovery_time = .*/discovery_time = "5s"/' \
  -e "s/^rpc_servers = .*/rpc_servers = \"$(echo "$RPC_SERVERS" | tr ' ' ,)\"/" \
  -e "s/^trust_height = .*/trust_height = $height/" -e "s/^trust_hash = .*/trust_hash = \"$hash\"/" \
  -i /data/config/config.toml
