# Searches a current CometBFT for unknown bugs, with libp2p and adaptive sync. See docs/known-bugs.md.
schema: orrery/study/v1
experiment: ../cometbft.yaml
set:
  name: hunt-cometbft
  network.image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  network.env.CMT_P2P_LIBP2P_ENABLED: "true"
  network.ports.p2p: 26656/udp
  network.setup.command:
    - sh
    - -ec
    - |
      sh /setup.sh
      sed -i 's/bootstrap_peers = \[\]//' /setup/*/config/config.toml
      ordinal=0
      for host in $ORRERY_MEMBERS; do
        id=$(CMTHOME=/setup/$ordinal cometbft show-node-id --libp2p)
        for home in /setup/[0-9]*; do
          [ $home = /setup/$ordinal ] || printf '\n[[p2p.libp2p.bootstrap_peers]]\nhost = "%s"\nid = "%s"\npersistent = true\n' \
            $host:26656 $id >>$home/config/config.toml
        done
        ordinal=$((ordinal + 1))
      done
  # The kvstore application has no replay protection.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
vary:
  network.env.CMT_BLOCKSYNC_ADAPTIVE_SYNC: ["true", "false"]
  network.env.CMT_CONSENSUS_TIMEOUT_COMMIT: [300ms, 1s]
break: { with: [kill, power, pause, partition, start, delay, loss], crashPoints: true, for: 1h, recover: 60s }
