# Can two Byzantine validators out of four fork CometBFT? The search finds the partition without being given a schedule.
# With one twin it finds no fork: --set 'network.twins.of=[0]'.
schema: orrery/study/v1
experiment: cometbft.yaml
set:
  network.twins: { of: [0, 1], share: [config/priv_validator_key.json] }
  # The kvstore application has no replay protection: a restarted validator accepts old transactions from a lagging twin.
  objectives: [{ metric: lost_transactions, max: 0 }, { metric: duplicate_transactions, max: 10000 }]
faultSearch: { for: 10m }
