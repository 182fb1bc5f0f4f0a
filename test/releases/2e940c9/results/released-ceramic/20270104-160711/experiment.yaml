{
  "schema": "orrery/v1",
  "seed": 7,
  "name": "released-ceramic",
  "network": {
    "system": "ceramic",
    "replicas": 2
  },
  "workload": {
    "operations": {
      "create": 1
    },
    "arrival": {
      "rate": "2/s"
    },
    "phases": {
      "warmup": "2s",
      "measure": "10s"
    }
  }
}
