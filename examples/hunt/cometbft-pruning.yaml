# Searches a current CometBFT with its own test application, which has snapshots, pruning and vote extensions. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../cometbft.yaml
set:
  name: hunt-cometbft-pruning
  network.image: { go: github.com/cometbft/cometbft/test/e2e/node@v0.40.1 }
  network.ports.p2p: 26656/udp
  network.files:
    /setup.sh: !file ../setup/cometbft.sh
    /libp2p.sh: !file ../setup/cometbft-libp2p.sh
    /start.sh: !file ../setup/cometbft-test-app.sh
  network.setup.image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  network.setup.command: [sh, -c, sh /setup.sh && sh /libp2p.sh]
  network.command: [sh, /start.sh]
  network.env: { CMTHOME: /data, ADAPTIVE_SYNC: "false", PERSIST_INTERVAL: "1" }
  # The application has no replay protection.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
vary:
  network.env.ADAPTIVE_SYNC: ["true", "false"]
  network.env.PERSIST_INTERVAL: ["1", "5"]
# The application does not sync its files, so there are no power failures.
faultSearch: { with: [kill, pause, partition, delay, loss], crashPoints: true, for: 1h, recover: 60s }
