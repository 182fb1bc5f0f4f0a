experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: []
  name: dht
  network:
    bucketSize: 4
    concurrency: 3
    cpu: 0.02
    fleets:
      - {client: default, count: 8, name: default}
      - {client: optprov, count: 8, name: optprov}
      - {client: fullrt, count: 8, name: fullrt}
    memory: 100663296
    nodeSelectorTerms: []
    storage: 1073741824
    system: dht
  objectives:
    - {kind: ratio, metric: found_ratio, min: 0.99}
    - {kind: ratio, metric: provide.success_ratio, min: 0.99}
    - {kind: duration, max: 1000, metric: first_record_time}
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 7
  workload:
    arrival: {thinkTime: 250, users: 1}
    operations: {find: 1, provide: 1}
    parameters: {settle: 500, valueSize: 1024}
    phases: {cooldown: 2000, measure: 90000, warmup: 10000}
    timeout: 30000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation dht dht, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-dht
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all: {metadata: {labels: {owner: simulation dht dht}, namespace: orrery-dht}, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: dht, network.storage: 1Gi, network.system: dht, storageClass: standard}
      metadata: {labels: {owner: simulation dht dht}, name: stored-data, namespace: orrery-dht}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:dht:DhtNetwork::network: {}}
  - orrery:dht:DhtNetwork$kubernetes:core/v1:Secret::network-identity:
      (secret): [stringData]
      metadata: {labels: {owner: network dht dht}, name: dht-identity, namespace: orrery-dht}
      stringData: {group-key: 62dd840266174acb806165d68a4b25f2583e877c869b7f8a87241ef8e7d83a83}
  - orrery:dht:DhtNetwork$kubernetes:core/v1:Secret::network-database-credentials:
      (secret): [stringData]
      metadata: {labels: {owner: network dht dht-database}, name: dht-database-credentials, namespace: orrery-dht}
      stringData:
        password: 7ac72fde4c8a141f41abd3d386cabafee94d8bf358da1246d2f1c56cfc2e8464
        url: postgres://parsec:7ac72fde4c8a141f41abd3d386cabafee94d8bf358da1246d2f1c56cfc2e8464@dht-database.orrery-dht.svc.cluster.local:5432/parsec
  - orrery:dht:DhtNetwork$kubernetes:core/v1:Service::network-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network dht dht}, name: dht, namespace: orrery-dht}
      spec:
        clusterIP: None
        ports: [{name: http, port: 7070}, {name: peer, port: 4001}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}
  - orrery:dht:DhtNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-default-budget:
      metadata: {labels: {orrery.dev/fleet: default, owner: network dht dht}, name: dht-fleet-default, namespace: orrery-dht}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: default}}
  - orrery:dht:DhtNetwork$kubernetes:apps/v1:StatefulSet::network-default:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/fleet: default, owner: network dht dht}
        name: dht-fleet-default
        namespace: orrery-dht
      spec:
        podManagementPolicy: Parallel
        replicas: 8
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: default}}
        serviceName: dht
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/fleet: default, owner: network dht dht}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: DHT_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: DHT_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: AWS_REGION, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: DHT_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: DHT_PROTOCOL_PREFIX, value: /orrery/dht}
                  - {name: DHT_BUCKET_SIZE, value: "4"}
                  - {name: DHT_CONCURRENCY, value: "3"}
                  - {name: DHT_HTTP_PORT, value: "7070"}
                  - {name: DHT_PEER_PORT, value: "4001"}
                  - {name: DHT_CPU, value: "0.02"}
                  - {name: DHT_MEMORY, value: "100663296"}
                  - {name: GOMEMLIMIT, value: "80530636"}
                  - {name: DHT_FLEET, value: default}
                  - {name: DHT_CLIENT, value: default}
                  - {name: DHT_BOOTSTRAP, value: dht-bootstrap-0@dht-bootstrap.orrery-dht.svc.cluster.local:4001}
                  - {name: PARSEC_DATABASE_HOST, value: dht-database.orrery-dht.svc.cluster.local}
                  - {name: PARSEC_DATABASE_PORT, value: "5432"}
                  - {name: PARSEC_DATABASE_NAME, value: parsec}
                  - {name: PARSEC_DATABASE_USER, value: parsec}
                  - {name: PARSEC_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {key: password, name: dht-database-credentials}}}
                image: orrery.dev/dht:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: dht
                ports: [{containerPort: 7070, name: http}, {containerPort: 4001, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 96Mi}, requests: {cpu: 20m, memory: 96Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/identity, name: identity, readOnly: true}]
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            terminationGracePeriodSeconds: 10
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: default}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: identity, secret: {defaultMode: 288, secretName: dht-identity}}]
  - orrery:dht:DhtNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-optprov-budget:
      metadata: {labels: {orrery.dev/fleet: optprov, owner: network dht dht}, name: dht-fleet-optprov, namespace: orrery-dht}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: optprov}}
  - orrery:dht:DhtNetwork$kubernetes:apps/v1:StatefulSet::network-optprov:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/fleet: optprov, owner: network dht dht}
        name: dht-fleet-optprov
        namespace: orrery-dht
      spec:
        podManagementPolicy: Parallel
        replicas: 8
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: optprov}}
        serviceName: dht
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/fleet: optprov, owner: network dht dht}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: DHT_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: DHT_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: AWS_REGION, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: DHT_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: DHT_PROTOCOL_PREFIX, value: /orrery/dht}
                  - {name: DHT_BUCKET_SIZE, value: "4"}
                  - {name: DHT_CONCURRENCY, value: "3"}
                  - {name: DHT_HTTP_PORT, value: "7070"}
                  - {name: DHT_PEER_PORT, value: "4001"}
                  - {name: DHT_CPU, value: "0.02"}
                  - {name: DHT_MEMORY, value: "100663296"}
                  - {name: GOMEMLIMIT, value: "80530636"}
                  - {name: DHT_FLEET, value: optprov}
                  - {name: DHT_CLIENT, value: optprov}
                  - {name: DHT_BOOTSTRAP, value: dht-bootstrap-0@dht-bootstrap.orrery-dht.svc.cluster.local:4001}
                  - {name: PARSEC_DATABASE_HOST, value: dht-database.orrery-dht.svc.cluster.local}
                  - {name: PARSEC_DATABASE_PORT, value: "5432"}
                  - {name: PARSEC_DATABASE_NAME, value: parsec}
                  - {name: PARSEC_DATABASE_USER, value: parsec}
                  - {name: PARSEC_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {key: password, name: dht-database-credentials}}}
                image: orrery.dev/dht:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: dht
                ports: [{containerPort: 7070, name: http}, {containerPort: 4001, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 96Mi}, requests: {cpu: 20m, memory: 96Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/identity, name: identity, readOnly: true}]
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            terminationGracePeriodSeconds: 10
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: optprov}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: identity, secret: {defaultMode: 288, secretName: dht-identity}}]
  - orrery:dht:DhtNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-fullrt-budget:
      metadata: {labels: {orrery.dev/fleet: fullrt, owner: network dht dht}, name: dht-fleet-fullrt, namespace: orrery-dht}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: fullrt}}
  - orrery:dht:DhtNetwork$kubernetes:apps/v1:StatefulSet::network-fullrt:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/fleet: fullrt, owner: network dht dht}
        name: dht-fleet-fullrt
        namespace: orrery-dht
      spec:
        podManagementPolicy: Parallel
        replicas: 8
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: fullrt}}
        serviceName: dht
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/fleet: fullrt, owner: network dht dht}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: DHT_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: DHT_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: AWS_REGION, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: DHT_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: DHT_PROTOCOL_PREFIX, value: /orrery/dht}
                  - {name: DHT_BUCKET_SIZE, value: "4"}
                  - {name: DHT_CONCURRENCY, value: "3"}
                  - {name: DHT_HTTP_PORT, value: "7070"}
                  - {name: DHT_PEER_PORT, value: "4001"}
                  - {name: DHT_CPU, value: "0.02"}
                  - {name: DHT_MEMORY, value: "100663296"}
                  - {name: GOMEMLIMIT, value: "80530636"}
                  - {name: DHT_FLEET, value: fullrt}
                  - {name: DHT_CLIENT, value: fullrt}
                  - {name: DHT_BOOTSTRAP, value: dht-bootstrap-0@dht-bootstrap.orrery-dht.svc.cluster.local:4001}
                  - {name: PARSEC_DATABASE_HOST, value: dht-database.orrery-dht.svc.cluster.local}
                  - {name: PARSEC_DATABASE_PORT, value: "5432"}
                  - {name: PARSEC_DATABASE_NAME, value: parsec}
                  - {name: PARSEC_DATABASE_USER, value: parsec}
                  - {name: PARSEC_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {key: password, name: dht-database-credentials}}}
                image: orrery.dev/dht:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: dht
                ports: [{containerPort: 7070, name: http}, {containerPort: 4001, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 96Mi}, requests: {cpu: 20m, memory: 96Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/identity, name: identity, readOnly: true}]
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            terminationGracePeriodSeconds: 10
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht, orrery.dev/fleet: fullrt}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: identity, secret: {defaultMode: 288, secretName: dht-identity}}]
  - orrery:dht:DhtNetwork$kubernetes:core/v1:Service::network-bootstrap-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: network dht dht-bootstrap}
        name: dht-bootstrap
        namespace: orrery-dht
      spec:
        clusterIP: None
        ports: [{name: http, port: 7070}, {name: peer, port: 4001}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}
  - orrery:dht:DhtNetwork$kubernetes:apps/v1:StatefulSet::network-bootstrap-node:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {owner: network dht dht-bootstrap}
        name: dht-bootstrap
        namespace: orrery-dht
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}
        serviceName: dht-bootstrap
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network dht dht-bootstrap}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: DHT_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: DHT_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: AWS_REGION, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: DHT_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: DHT_PROTOCOL_PREFIX, value: /orrery/dht}
                  - {name: DHT_BUCKET_SIZE, value: "4"}
                  - {name: DHT_CONCURRENCY, value: "3"}
                  - {name: DHT_HTTP_PORT, value: "7070"}
                  - {name: DHT_PEER_PORT, value: "4001"}
                  - {name: DHT_CPU, value: "0.02"}
                  - {name: DHT_MEMORY, value: "100663296"}
                  - {name: GOMEMLIMIT, value: "80530636"}
                  - {name: DHT_FLEET, value: bootstrap}
                  - {name: DHT_READY_PEERS, value: "0"}
                image: orrery.dev/dht:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: dht
                ports: [{containerPort: 7070, name: http}, {containerPort: 4001, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 96Mi}, requests: {cpu: 20m, memory: 96Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/identity, name: identity, readOnly: true}]
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            terminationGracePeriodSeconds: 10
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: identity, secret: {defaultMode: 288, secretName: dht-identity}}]
  - orrery:dht:DhtNetwork$kubernetes:core/v1:Service::network-database-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network dht dht-database}, name: dht-database, namespace: orrery-dht}
      spec:
        clusterIP: None
        ports: [{name: postgres, port: 5432}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}
  - orrery:dht:DhtNetwork$kubernetes:apps/v1:StatefulSet::network-database-store:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {owner: network dht dht-database}
        name: dht-database
        namespace: orrery-dht
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}}
        serviceName: dht-database
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network dht dht-database}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: PGDATA, value: /var/lib/postgresql/data/parsec}
                  - {name: POSTGRES_DB, value: parsec}
                  - {name: POSTGRES_USER, value: parsec}
                  - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {key: password, name: dht-database-credentials}}}
                image: orrery.dev/postgres:0123456789ab
                imagePullPolicy: IfNotPresent
                name: postgres
                ports: [{containerPort: 5432, name: postgres}]
                readinessProbe: {periodSeconds: 5, tcpSocket: {port: postgres}}
                resources: {limits: {cpu: 1000m, memory: 256Mi}, requests: {cpu: 100m, memory: 256Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true, runAsGroup: 70, runAsUser: 70}
                startupProbe: {exec: {command: [pg_isready, --host=127.0.0.1]}, failureThreshold: 150, periodSeconds: 2, timeoutSeconds: 5}
                volumeMounts:
                  - {mountPath: /var/lib/postgresql/data, name: data}
                  - {mountPath: /var/run/postgresql, name: postgres-run}
                  - {mountPath: /tmp, name: tmp}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 30
            volumes: [{emptyDir: {sizeLimit: 1Mi}, name: postgres-run}, {emptyDir: {sizeLimit: 64Mi}, name: tmp}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:dht:DhtNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network dht dht}, namespace: orrery-dht}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 4001, protocol: TCP}]
            to:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}}
          - ports: [{port: 5432, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}}
            ports: [{port: 4001, protocol: TCP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}}
            ports: [{port: 7070, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 7070, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}
        policyTypes: [Ingress, Egress]
  - orrery:dht:DhtNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-bootstrap-traffic:
      metadata: {labels: {owner: network dht dht-bootstrap}, namespace: orrery-dht}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 4001, protocol: TCP}]
            to:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}}
          - ports: [{port: 5432, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}}
            ports: [{port: 4001, protocol: TCP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}}
            ports: [{port: 7070, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 7070, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}
        policyTypes: [Ingress, Egress]
  - orrery:dht:DhtNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-database-traffic:
      metadata: {labels: {owner: network dht dht-database}, namespace: orrery-dht}
      spec:
        egress: []
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-bootstrap}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}}
            ports: [{port: 5432, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account: {automountServiceAccountToken: false, metadata: {labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-dht}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor dht conductor}, name: conductor-results, namespace: orrery-dht}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor dht conductor}, namespace: orrery-dht}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor dht conductor}, namespace: orrery-dht}
      spec:
        egress:
          - ports: [{port: 7070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor dht conductor}, name: conductor, namespace: orrery-dht}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor dht conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-dht}
                  - {name: ORRERY_HTTP_PORT, value: "8070"}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: conductor
                ports: [{containerPort: 8070, name: http}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 192Mi}, requests: {cpu: 100m, memory: 192Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /data, name: results}
                  - {mountPath: /run/orrery/conductor, name: key, readOnly: true}
                  - {mountPath: /tmp, name: tmp}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            serviceAccountName: conductor
            terminationGracePeriodSeconds: 5
            volumes:
              - {name: results, persistentVolumeClaim: {claimName: conductor-results}}
              - {name: key, secret: {defaultMode: 288, secretName: conductor}}
              - {emptyDir: {}, name: tmp}
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 474000
          arrival: {kind: closed, thinkTimeMs: 250, users: 1}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          conductorUrl: http://conductor.orrery-dht.svc.cluster.local:8070
          endpoints:
            - attributes: {client: default}
              group: default
              ordinal: 0
              pod: dht-fleet-default-0
              url: http://dht-fleet-default-0.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 1
              pod: dht-fleet-default-1
              url: http://dht-fleet-default-1.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 2
              pod: dht-fleet-default-2
              url: http://dht-fleet-default-2.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 3
              pod: dht-fleet-default-3
              url: http://dht-fleet-default-3.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 4
              pod: dht-fleet-default-4
              url: http://dht-fleet-default-4.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 5
              pod: dht-fleet-default-5
              url: http://dht-fleet-default-5.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 6
              pod: dht-fleet-default-6
              url: http://dht-fleet-default-6.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: default}
              group: default
              ordinal: 7
              pod: dht-fleet-default-7
              url: http://dht-fleet-default-7.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 8
              pod: dht-fleet-optprov-0
              url: http://dht-fleet-optprov-0.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 9
              pod: dht-fleet-optprov-1
              url: http://dht-fleet-optprov-1.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 10
              pod: dht-fleet-optprov-2
              url: http://dht-fleet-optprov-2.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 11
              pod: dht-fleet-optprov-3
              url: http://dht-fleet-optprov-3.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 12
              pod: dht-fleet-optprov-4
              url: http://dht-fleet-optprov-4.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 13
              pod: dht-fleet-optprov-5
              url: http://dht-fleet-optprov-5.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 14
              pod: dht-fleet-optprov-6
              url: http://dht-fleet-optprov-6.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: optprov}
              group: optprov
              ordinal: 15
              pod: dht-fleet-optprov-7
              url: http://dht-fleet-optprov-7.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 16
              pod: dht-fleet-fullrt-0
              url: http://dht-fleet-fullrt-0.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 17
              pod: dht-fleet-fullrt-1
              url: http://dht-fleet-fullrt-1.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 18
              pod: dht-fleet-fullrt-2
              url: http://dht-fleet-fullrt-2.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 19
              pod: dht-fleet-fullrt-3
              url: http://dht-fleet-fullrt-3.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 20
              pod: dht-fleet-fullrt-4
              url: http://dht-fleet-fullrt-4.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 21
              pod: dht-fleet-fullrt-5
              url: http://dht-fleet-fullrt-5.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 22
              pod: dht-fleet-fullrt-6
              url: http://dht-fleet-fullrt-6.dht.orrery-dht.svc.cluster.local:7070
            - attributes: {client: fullrt}
              group: fullrt
              ordinal: 23
              pod: dht-fleet-fullrt-7
              url: http://dht-fleet-fullrt-7.dht.orrery-dht.svc.cluster.local:7070
          experiment: dht
          faults: []
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {find: 1, provide: 1}
          parameters: {settle: 500, valueSize: 1024}
          phases: {cooldownMs: 2000, measureMs: 90000, warmupMs: 10000}
          pods: {namespace: orrery-dht, selector: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}
          recovery:
            limitMs: 354000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 30000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 7
          system: dht
          timeoutMs: 30000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload dht driver}, name: run-sample, namespace: orrery-dht}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload dht driver}, name: run-sample-token, namespace: orrery-dht}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload dht driver}, namespace: orrery-dht}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 7070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht}}}]
          - ports: [{port: 5432, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: dht-database}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: dht, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload dht driver}, name: run-sample, namespace: orrery-dht}
      spec:
        activeDeadlineSeconds: 916
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload dht driver}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [workloads/driver.ts]
                env:
                  - {name: ORRERY_RUN_SPEC, value: /etc/orrery/spec.json}
                  - {name: ORRERY_RUN_TOKEN_FILE, value: /run/orrery/token/token}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: ORRERY_CREDENTIALS, value: /run/orrery/credentials}
                  - {name: NODE_OPTIONS, value: --max-old-space-size=290}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: driver
                resources: {limits: {cpu: 2000m, memory: 537Mi}, requests: {cpu: 80m, memory: 537Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /etc/orrery, name: spec, readOnly: true}
                  - {mountPath: /run/orrery/token, name: token, readOnly: true}
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /run/orrery/credentials, name: credentials, readOnly: true}
            enableServiceLinks: false
            restartPolicy: Never
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 30
            volumes:
              - {configMap: {name: run-sample}, name: spec}
              - {name: token, secret: {defaultMode: 288, secretName: run-sample-token}}
              - {emptyDir: {}, name: tmp}
              - {name: credentials, secret: {defaultMode: 288, secretName: dht-database-credentials}}
