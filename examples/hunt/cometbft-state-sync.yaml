# Searches a current CometBFT with the default transport, pruning, and a validator that rejoins by state sync. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../cometbft.yaml
set:
  name: hunt-cometbft-state-sync
  network.image: { go: github.com/cometbft/cometbft/test/e2e/node@v0.40.1 }
  network.files:
    /setup.sh: !file ../setup/cometbft.sh
    /state-sync.sh: !file ../setup/cometbft-state-sync.sh
    /start.sh: !file ../setup/cometbft-test-app.sh
  network.setup.image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  network.command:
    - sh
    - -c
    - | # Both features together would only find ../findings/cometbft-state-sync-panic.yaml again.
      [ $ADAPTIVE_SYNC = false ] || export VOTE_EXTENSIONS_HEIGHT=0
      sh /state-sync.sh && exec sh /start.sh
  network.env:
    CMTHOME: /data
    ADAPTIVE_SYNC: "false"
    PERSIST_INTERVAL: "1"
    ORDINAL: "{ordinal}"
    RPC_SERVERS: "{members.filter(m, m.ordinal != ordinal).map(m, m.host + ':26657').join(' ')}"
  # The application has no replay protection.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
vary:
  network.env.ADAPTIVE_SYNC: ["true", "false"]
  network.env.PERSIST_INTERVAL: ["1", "5"]
# Partitions would only find ../findings/cometbft-redial.yaml again.
faultSearch: { with: [kill, pause, delay, loss], crashPoints: true, for: 1h, recover: 60s }
