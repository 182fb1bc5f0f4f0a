# Searches the Ethereum example for unknown bugs. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../ethereum.yaml
set: { name: hunt-ethereum }
faultSearch:
  with: [kill, pause, partition, delay]
  without: [kill all members] # Lodestar is known not to survive this
  for: 1h
