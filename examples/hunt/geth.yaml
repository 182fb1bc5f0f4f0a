# Searches the newest geth for unknown bugs, around a rolling upgrade and with a replay. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../ethereum.yaml
set:
  name: hunt-geth
  network.chain.replay: true
  workload.operations: { transfer: 2, token_transfer: 1, call: 1, unusual: 6 }
  observe.logs: true
  actions:
    - at: 10s
      upgrade:
        container: execution
        image: { pull: "ethereum/client-go:v1.17.12", go: github.com/ethereum/go-ethereum/cmd/geth@v1.17.12 }
faultSearch:
  with: [kill, pause, partition, delay]
  without: [kill all members] # Lodestar is known not to survive this
  for: 1h
