#!/bin/sh
# Keeps Lodestar connected to the hosts in $PEERS. It has no static peers, and gets a new peer ID at each start.
get() { timeout 2 wget -qO- "http://$1:9596/eth/v1/$2"; }
post() {
  timeout 2 wget -qO /dev/null --header 'content-type: application/json' --post-data '{}' "http://127.0.0.1:9596/eth/v1/$1"
}
# Lodestar asks for a peer's head only every five minutes, so a node that is behind and not syncing must reconnect.
is_stalled() {
  get 127.0.0.1 node/syncing | grep -q '"is_syncing":true' &&
    get 127.0.0.1 lodestar/sync-chains-debug-state | grep -q '"data":\[\]'
}

# The parent process is Lodestar.
while sleep 2 && kill -0 $PPID; do
  for host in $PEERS; do
    id=$(get "$host" node/identity | cut -d '"' -f 6)
    [ -n "$id" ] || continue
    if is_stalled; then post "lodestar/disconnect_peer?peerId=$id"; fi
    post "lodestar/connect_peer?peerId=$id&multiaddr=/dns4/$host/tcp/9000"
  done
done
