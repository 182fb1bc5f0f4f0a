# Searches a current etcd for unknown bugs, with frequent snapshots, compaction and defragmentation. See docs/findings/hunt.md.
schema: orrery/study/v1
experiment: ../custom.yaml
set:
  name: hunt-etcd
  network.image: { go: go.etcd.io/etcd/server/v3@v3.7.5 }
  network.command[0]: server # the name that Go gives this module's program
  network.env: { ETCD_SNAPSHOT_CATCHUP_ENTRIES: "10", ETCD_AUTO_COMPACTION_RETENTION: 5s }
  workload.operations: { put: 1, get: 1 }
  workload.arrival.rate: 50/s
  workload.phases.measure: 60s
  actions:
    - { at: 10s, request: { target: { role: leader }, post: /v3/maintenance/defragment, json: {} } }
    - { at: 40s, request: { target: { role: follower }, post: /v3/maintenance/defragment, json: {} } }
vary:
  network.env.ETCD_SNAPSHOT_COUNT: ["20", "200"]
  network.env.ETCD_COMPACTION_BATCH_LIMIT: ["10", "1000"]
  network.env.ETCD_BACKEND_BATCH_INTERVAL: [100ms, 2s]
# A member without its data must be removed and added again, so there is no wipe.
faultSearch: { with: [kill, power, pause, partition, delay, loss, clock], crashPoints: true, for: 1h, recover: 20s }
