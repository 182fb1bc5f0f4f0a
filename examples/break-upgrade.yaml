# Is it safe to go from CometBFT 0.39.4 to 0.40.1, one validator at a time? See docs/guides/test-an-upgrade.md.
schema: orrery/study/v1
experiment: cometbft.yaml
set:
  name: cometbft-upgrade
  network.image: { pull: "cometbft/cometbft:v0.39.4", go: github.com/cometbft/cometbft/cmd/cometbft@v0.39.4 }
  network.chain.replay: true
  actions:
    - at: 10s
      upgrade:
        image: { pull: "cometbft/cometbft:v0.40.1", go: github.com/cometbft/cometbft/cmd/cometbft@v0.40.1 }
  # The kvstore application has no replay protection.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
faultSearch: { for: 20m }
