# Which faults does a key-value store not survive? The search runs for 15 minutes and writes each failure to found/, with the
# shortest experiment that reproduces it.
schema: orrery/study/v1
experiment: kv.yaml
faultSearch: { with: [kill, pause, partition, delay], maxConcurrent: 2, for: 15m }
