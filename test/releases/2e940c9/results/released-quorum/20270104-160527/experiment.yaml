{
  "schema": "orrery/v1",
  "seed": 7,
  "name": "released-quorum",
  "network": {
    "system": "quorum",
    "nodes": 3,
    "storage": "128Mi",
    "cpu": "20m"
  },
  "workload": {
    "operations": {
      "transfer": 1
    },
    "arrival": {
      "rate": "5/s"
    },
    "phases": {
      "warmup": "2s",
      "measure": "10s"
    }
  }
}
