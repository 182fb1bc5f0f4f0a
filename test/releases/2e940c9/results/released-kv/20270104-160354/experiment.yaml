{
  "schema": "orrery/v1",
  "seed": 7,
  "name": "released-kv",
  "network": {
    "system": "kv",
    "replicas": 3,
    "storage": "64Mi",
    "cpu": "50m",
    "memory": "64Mi"
  },
  "workload": {
    "operations": {
      "put": 1,
      "get": 3
    },
    "arrival": {
      "rate": "50/s"
    },
    "phases": {
      "warmup": "2s",
      "measure": "10s"
    },
    "parameters": {
      "keys": 100
    }
  },
  "objectives": [
    {
      "metric": "lost_writes",
      "max": 0
    }
  ]
}
