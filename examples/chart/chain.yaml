# yaml-language-server: $schema=../../schema/experiment.schema.json
# Four CometBFT validators from a Helm chart. One of them crashes, and then the chart is upgraded under load.
schema: orrery/v1
name: chart
network:
  system: custom
  deploy:
    - { name: net, helm: ./validators, set: { storage: 1Gi } }
  images: # only needed to test another build, or if the cluster cannot pull the chart's images
    cometbft/cometbft: { pull: "cometbft/cometbft:v0.38.21", go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21 }
    curlimages/curl: { pull: "curlimages/curl:8.16.0", packages: [curl] }
  ports: { rpc: 26657 }
  chain: { preset: cometbft }
  operations:
    send:
      post: /
      json: { jsonrpc: "2.0", id: 1, method: broadcast_tx_commit, params: { tx: "{(key + '=' + value).base64()}" } }
      ok: has(json.result) && json.result.check_tx.code == 0 && json.result.tx_result.code == 0
      transaction: (key + '=' + value).base64()
workload:
  operations: { send: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 5s, measure: 70s }
  timeout: 60s
faults:
  - { at: 5s, kind: kill, target: { ordinals: [3] } }
actions:
  - { at: 20s, upgrade: { set: { logLevel: error } } }
objectives:
  - { metric: lost_transactions, max: 0 }
  - { metric: forced_stops, max: 0 }
