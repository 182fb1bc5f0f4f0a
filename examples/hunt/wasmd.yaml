# Searches the newest wasmd for unknown bugs, around a rolling upgrade and with a replay. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../cosmos.yaml
set:
  name: hunt-wasmd
  network.image: { go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.70.3, cgo: true }
  network.chain.replay: true
  workload.operations: { send: 2, stake: 3, unusual: 3 }
  workload.arrival.rate: 3/s
  observe.logs: true
  waive: [answers] # a restart is known to leave a block out of the transaction index
  actions:
    - at: 10s
      upgrade:
        image: { go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.70.4, cgo: true }
  objectives: [{ metric: lost_transactions, max: 0 }]
faultSearch: { for: 1h }
