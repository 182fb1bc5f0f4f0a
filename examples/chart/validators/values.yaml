replicas: 4
image: cometbft/cometbft:v0.38.21
# The install hook stores the keys through the Kubernetes API with this image.
curlImage: curlimages/curl:8.16.0
logLevel: info
storage: 10Gi
resources:
  requests: { cpu: 100m, memory: 128Mi }
  limits: { cpu: 500m, memory: 256Mi }
