# Searches a current CometBFT for unknown bugs, with libp2p and adaptive sync. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../cometbft.yaml
set:
  name: hunt-cometbft
  network.image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  network.ports.p2p: 26656/udp
  network.files: { /setup.sh: !file ../setup/cometbft.sh, /libp2p.sh: !file ../setup/cometbft-libp2p.sh }
  network.setup.command: [sh, -c, sh /setup.sh && sh /libp2p.sh]
  # The kvstore application has no replay protection.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
vary:
  network.env.CMT_BLOCKSYNC_ADAPTIVE_SYNC: ["true", "false"]
  network.env.CMT_CONSENSUS_TIMEOUT_COMMIT: [300ms, 1s]
faultSearch: { with: [kill, power, pause, partition, start, delay, loss], crashPoints: true, for: 1h, recover: 60s }
