experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: [{at: 20000, for: 10000, kind: partition, links: {isolate: {share: 0.3}}}]
  name: mesh
  network: {cpu: 0.01, degree: 4, graph: random, memory: 33554432, nodeSelectorTerms: [], peers: 20, system: mesh}
  objectives:
    - {kind: ratio, metric: success_ratio, min: 0.999}
    - {kind: ratio, metric: delivered_ratio, min: 1}
    - {kind: duration, max: 100, metric: message_latency}
    - {kind: duration, max: 5000, metric: resync_time}
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 7
  workload:
    arrival: {process: uniform, rate: 20}
    operations: {read: 1, write: 1}
    parameters: {entries: 200, interval: 1000, valueSize: 64}
    phases: {cooldown: 2000, measure: 60000, warmup: 5000}
    timeout: 5000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation mesh mesh, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-mesh
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation mesh mesh}, namespace: orrery-mesh}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: mesh, network.system: mesh, storageClass: standard}
      metadata: {labels: {owner: simulation mesh mesh}, name: stored-data, namespace: orrery-mesh}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:mesh:MeshNetwork::network: {}}
  - orrery:mesh:MeshNetwork$kubernetes:core/v1:Service::network-coordinator-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: network mesh mesh-coordinator}
        name: mesh-coordinator
        namespace: orrery-mesh
      spec:
        clusterIP: None
        ports: [{name: http, port: 8080}, {name: peer, port: 7000}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh-coordinator}
  - orrery:mesh:MeshNetwork$kubernetes:apps/v1:Deployment::network-coordinator-deployment:
      metadata: {labels: {owner: network mesh mesh-coordinator}, name: mesh-coordinator, namespace: orrery-mesh}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh-coordinator}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network mesh mesh-coordinator}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [coordinator]
                env:
                  - {name: MESH_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: MESH_PEERS, value: "20"}
                  - {name: MESH_GRAPH, value: random}
                  - {name: MESH_DEGREE, value: "4"}
                  - {name: MESH_SEED, value: "7"}
                image: orrery.dev/mesh:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: coordinator
                ports: [{containerPort: 8080, name: http}, {containerPort: 7000, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 32Mi}, requests: {cpu: 10m, memory: 32Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 5
  - orrery:mesh:MeshNetwork$kubernetes:core/v1:Service::network-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network mesh mesh}, name: mesh, namespace: orrery-mesh}
      spec:
        clusterIP: None
        ports: [{name: http, port: 8080}, {name: peer, port: 7000}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}
  - orrery:mesh:MeshNetwork$kubernetes:apps/v1:StatefulSet::network-peers:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {owner: network mesh mesh}
        name: mesh
        namespace: orrery-mesh
      spec:
        podManagementPolicy: Parallel
        replicas: 20
        selector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}
        serviceName: mesh
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network mesh mesh}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [peer]
                env:
                  - {name: MESH_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: MESH_COORDINATOR, value: mesh-coordinator.orrery-mesh.svc.cluster.local:7000}
                image: orrery.dev/mesh:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: peer
                ports: [{containerPort: 8080, name: http}, {containerPort: 7000, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 32Mi}, requests: {cpu: 10m, memory: 32Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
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
            terminationGracePeriodSeconds: 5
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
  - orrery:mesh:MeshNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-budget:
      metadata: {labels: {owner: network mesh mesh}, name: mesh, namespace: orrery-mesh}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}
  - orrery:mesh:MeshNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network mesh mesh}, namespace: orrery-mesh}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 7000, protocol: TCP}]
            to:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh-coordinator}}}
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
            ports: [{port: 7000, protocol: TCP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}}
            ports: [{port: 8080, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 8080, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}
        policyTypes: [Ingress, Egress]
  - orrery:mesh:MeshNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-coordinator-traffic:
      metadata: {labels: {owner: network mesh mesh-coordinator}, namespace: orrery-mesh}
      spec:
        egress: []
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
            ports: [{port: 7000, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 8080, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh-coordinator}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-mesh}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor-results, namespace: orrery-mesh}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor mesh conductor}, namespace: orrery-mesh}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor mesh conductor}, namespace: orrery-mesh}
      spec:
        egress:
          - ports: [{port: 8080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor mesh conductor}, name: conductor, namespace: orrery-mesh}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor mesh conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-mesh}
                  - {name: ORRERY_HTTP_PORT, value: "8070"}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: conductor
                ports: [{containerPort: 8070, name: http}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 192Mi}, requests: {cpu: 50m, memory: 192Mi}}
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
  - {orrery:components:Simulation$orrery:workload:LinkAgents::link-agents: {}}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Namespace::link-agents-namespace:
      metadata:
        labels:
          app.kubernetes.io/instance: mesh
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-mesh-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}, namespace: orrery-mesh-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent mesh fault-agent}, name: fault-agent, namespace: orrery-mesh-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent mesh fault-agent}
        name: fault-agent
        namespace: orrery-mesh-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent mesh fault-agent}, namespace: orrery-mesh-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-mesh}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent mesh fault-agent}
        name: fault-agent
        namespace: orrery-mesh-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent mesh fault-agent}}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [--port, "8075", --probe-port, "8076", --token-file, /run/orrery/token/token]
                env:
                  - {name: ORRERY_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: ORRERY_POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
                image: orrery.dev/fault-agent:0123456789ab
                imagePullPolicy: IfNotPresent
                name: fault-agent
                ports: [{containerPort: 8075, name: control}]
                readinessProbe: {periodSeconds: 1, tcpSocket: {port: control}}
                resources: {limits: {cpu: 2000m, memory: 64Mi}, requests: {cpu: 100m, memory: 64Mi}}
                securityContext:
                  appArmorProfile: {type: Unconfined}
                  capabilities: {add: [NET_ADMIN, SYS_ADMIN, SYS_PTRACE], drop: [ALL]}
                  readOnlyRootFilesystem: true
                  runAsUser: 0
                volumeMounts: [{mountPath: /run/orrery/token, name: token, readOnly: true}]
            enableServiceLinks: false
            hostPID: true
            securityContext: {seccompProfile: {type: RuntimeDefault}}
            terminationGracePeriodSeconds: 5
            tolerations: [{effect: NoSchedule, operator: Exists}]
            volumes: [{name: token, secret: {defaultMode: 288, secretName: fault-agent}}]
        updateStrategy: {rollingUpdate: {maxUnavailable: 100%}, type: RollingUpdate}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-link-agents:
      metadata: {labels: {owner: conductor mesh conductor}, namespace: orrery-mesh}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-mesh-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: fault-agent}, namespace: orrery-mesh}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 540000
          arrival: {kind: open, process: uniform, ratePerSecond: 20}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          conductorUrl: http://conductor.orrery-mesh.svc.cluster.local:8070
          endpoints:
            - {attributes: {peerId: mesh-0}, group: peer, ordinal: 0, pod: mesh-0, url: http://mesh-0.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-1}, group: peer, ordinal: 1, pod: mesh-1, url: http://mesh-1.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-2}, group: peer, ordinal: 2, pod: mesh-2, url: http://mesh-2.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-3}, group: peer, ordinal: 3, pod: mesh-3, url: http://mesh-3.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-4}, group: peer, ordinal: 4, pod: mesh-4, url: http://mesh-4.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-5}, group: peer, ordinal: 5, pod: mesh-5, url: http://mesh-5.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-6}, group: peer, ordinal: 6, pod: mesh-6, url: http://mesh-6.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-7}, group: peer, ordinal: 7, pod: mesh-7, url: http://mesh-7.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-8}, group: peer, ordinal: 8, pod: mesh-8, url: http://mesh-8.mesh.orrery-mesh.svc.cluster.local:8080}
            - {attributes: {peerId: mesh-9}, group: peer, ordinal: 9, pod: mesh-9, url: http://mesh-9.mesh.orrery-mesh.svc.cluster.local:8080}
            - attributes: {peerId: mesh-10}
              group: peer
              ordinal: 10
              pod: mesh-10
              url: http://mesh-10.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-11}
              group: peer
              ordinal: 11
              pod: mesh-11
              url: http://mesh-11.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-12}
              group: peer
              ordinal: 12
              pod: mesh-12
              url: http://mesh-12.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-13}
              group: peer
              ordinal: 13
              pod: mesh-13
              url: http://mesh-13.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-14}
              group: peer
              ordinal: 14
              pod: mesh-14
              url: http://mesh-14.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-15}
              group: peer
              ordinal: 15
              pod: mesh-15
              url: http://mesh-15.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-16}
              group: peer
              ordinal: 16
              pod: mesh-16
              url: http://mesh-16.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-17}
              group: peer
              ordinal: 17
              pod: mesh-17
              url: http://mesh-17.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-18}
              group: peer
              ordinal: 18
              pod: mesh-18
              url: http://mesh-18.mesh.orrery-mesh.svc.cluster.local:8080
            - attributes: {peerId: mesh-19}
              group: peer
              ordinal: 19
              pod: mesh-19
              url: http://mesh-19.mesh.orrery-mesh.svc.cluster.local:8080
          experiment: mesh
          faults:
            - atMs: 20000
              forMs: 10000
              index: 0
              kind: partition
              links: {isolate: {share: 0.3}}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-mesh-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {read: 1, write: 1}
          parameters: {entries: 200, interval: 1000, valueSize: 64}
          phases: {cooldownMs: 2000, measureMs: 60000, warmupMs: 5000}
          pods: {namespace: orrery-mesh, selector: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}
          recovery:
            limitMs: 470000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 30000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 7
          system: mesh
          timeoutMs: 5000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload mesh driver}, name: run-sample, namespace: orrery-mesh}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload mesh driver}, name: run-sample-token, namespace: orrery-mesh}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload mesh driver}, namespace: orrery-mesh}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: mesh}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: mesh, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload mesh driver}, name: run-sample, namespace: orrery-mesh}
      spec:
        activeDeadlineSeconds: 952
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload mesh driver}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [workloads/driver.ts]
                env:
                  - {name: ORRERY_RUN_SPEC, value: /etc/orrery/spec.json}
                  - {name: ORRERY_RUN_TOKEN_FILE, value: /run/orrery/token/token}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: driver
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 80m, memory: 512Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /etc/orrery, name: spec, readOnly: true}
                  - {mountPath: /run/orrery/token, name: token, readOnly: true}
                  - {mountPath: /tmp, name: tmp}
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
