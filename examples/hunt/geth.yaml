# Searches the newest geth for unknown bugs, with mixed versions and a replay. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../ethereum.yaml
set:
  name: hunt-geth
  network.chain.replay: true
  workload.operations: { transfer: 2, token_transfer: 1, call: 1, unusual: 6 }
  workload.phases.measure: 170s # replacing a member also restarts its Lodestar, which takes most of a minute
  observe.logs: true
  actions:
    - at: 10s
      upgrade:
        members: 2
        container: execution
        image: { pull: "ethereum/client-go:v1.17.12", go: github.com/ethereum/go-ethereum/cmd/geth@v1.17.12 }
faultSearch:
  with: [kill, pause, partition, delay]
  without: [kill all members] # Lodestar is known not to survive this
  for: 1h
