experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: [{at: 15000, kind: kill, target: {count: 1, role: leader}}]
  name: kv
  network:
    cpu: 0.25
    electionTimeout: 500
    memory: 268435456
    nodeSelectorTerms: []
    replicas: 3
    snapshotEvery: 10000
    storage: 1073741824
    system: kv
  objectives:
    - {kind: ratio, metric: success_ratio, min: 0.999}
    - {kind: count, max: 0, metric: lost_writes}
    - {kind: duration, max: 5000, metric: failover}
    - {kind: duration, max: 100, metric: get.latency.p50}
    - {kind: ratio, metric: persisted_ratio, min: 1}
    - {kind: ratio, metric: replicated_ratio, min: 1}
  observe: {goose: false, grafana: false, prometheus: false, replication: {deadline: 60000}, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 7
  workload:
    arrival: {process: uniform, rate: 300}
    operations: {get: 9, put: 1}
    parameters: {distribution: uniform, keys: 500, valueSize: 128}
    phases: {cooldown: 2000, measure: 30000, warmup: 5000}
    timeout: 5000
    workers: 2
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation kv kv, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-kv
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all: {metadata: {labels: {owner: simulation kv kv}, namespace: orrery-kv}, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: kv, network.storage: 1Gi, network.system: kv, storageClass: standard}
      metadata: {labels: {owner: simulation kv kv}, name: stored-data, namespace: orrery-kv}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:kv:KvNetwork::network: {}}
  - orrery:kv:KvNetwork$kubernetes:core/v1:Secret::network-identity:
      (secret): [stringData]
      metadata: {labels: {owner: network kv kv}, name: kv-identity, namespace: orrery-kv}
      stringData: {group-key: 1fd112eed4f0dbfff890183c78ab364354cf27168ebe07abc6a676f7bee0a1dd}
  - orrery:kv:KvNetwork$kubernetes:core/v1:ConfigMap::network-peers:
      data:
        peers.json:
          candidates:
            - host: kv-3.kv.orrery-kv.svc.cluster.local
              ordinal: 3
              port: 7000
              publicKey: d8de6c3b4938e53aeb780107c12f2b8d288d6840e08cdf400ca21a755f714239
            - host: kv-4.kv.orrery-kv.svc.cluster.local
              ordinal: 4
              port: 7000
              publicKey: 512b21abbab90ab5a0455807c7aa09eb9a100d7586d0c76ff6c26856d240bd68
            - host: kv-5.kv.orrery-kv.svc.cluster.local
              ordinal: 5
              port: 7000
              publicKey: 4867cd85e4eb86be1df49f1ce31865b3ef973d1a7c5032d5adf596b5cf3b5d41
            - host: kv-6.kv.orrery-kv.svc.cluster.local
              ordinal: 6
              port: 7000
              publicKey: 810732e0aeefce89c0469c4112a11fcadb9622afac8a9a22e4eea926b5feb75d
            - host: kv-7.kv.orrery-kv.svc.cluster.local
              ordinal: 7
              port: 7000
              publicKey: be66edcfba6a952f7ee7286018ca2589cffea0410229c3f0a0d3e4313da37978
            - host: kv-8.kv.orrery-kv.svc.cluster.local
              ordinal: 8
              port: 7000
              publicKey: e834bdf698f88677a212a1df7ce16d36db8f9ed6441063c3a876efe473c2f379
          configurationId: 1
          members: [0, 1, 2]
          peers:
            - host: kv-0.kv.orrery-kv.svc.cluster.local
              ordinal: 0
              port: 7000
              publicKey: 85703271b93dee954fbe97f3b3e986161185cb3c28d17b5db31b3c06a5f6243e
            - host: kv-1.kv.orrery-kv.svc.cluster.local
              ordinal: 1
              port: 7000
              publicKey: 674fd01b9d9b0cf319339cb4694680530d90ca6e56b440e3fca5bfae36167261
            - host: kv-2.kv.orrery-kv.svc.cluster.local
              ordinal: 2
              port: 7000
              publicKey: db19bc984750f2e844e0d85a9fd486230c3f6839dcfbc6685b8ceead63338d3b
      metadata: {labels: {owner: network kv kv}, name: kv-peers, namespace: orrery-kv}
  - orrery:kv:KvNetwork$kubernetes:core/v1:ConfigMap::network-config: {data: {}, metadata: {labels: {owner: network kv kv}, name: kv-config, namespace: orrery-kv}}
  - orrery:kv:KvNetwork$kubernetes:core/v1:Service::network-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network kv kv}, name: kv, namespace: orrery-kv}
      spec:
        clusterIP: None
        ports: [{name: http, port: 8080}, {name: peer, port: 7000}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}
  - orrery:kv:KvNetwork$kubernetes:apps/v1:StatefulSet::network-members:
      metadata:
        annotations:
          pulumi.com/patchForce: "true"
          pulumi.com/waitFor: jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}
        labels: {owner: network kv kv}
        name: kv
        namespace: orrery-kv
      spec:
        podManagementPolicy: Parallel
        replicas: 3
        selector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}
        serviceName: kv
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network kv kv}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - {name: KV_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: KV_DATA_DIR, value: /data}
                  - {name: KV_PEERS_FILE, value: /etc/orrery/peers.json}
                  - {name: KV_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: KV_ELECTION_TIMEOUT_MS, value: "500"}
                  - {name: KV_SNAPSHOT_EVERY, value: "10000"}
                  - {name: KV_MEMORY, value: "268435456"}
                  - {name: KV_STORAGE, value: "1073741824"}
                  - {name: KV_HTTP_ADDR, value: 0.0.0.0:8080}
                  - {name: KV_PEER_ADDR, value: 0.0.0.0:7000}
                image: orrery.dev/kv:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: kv
                ports: [{containerPort: 8080, name: http}, {containerPort: 7000, name: peer}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 500m, memory: 256Mi}, requests: {cpu: 250m, memory: 256Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /data, name: data}
                  - {mountPath: /run/orrery/identity, name: identity, readOnly: true}
                  - {mountPath: /etc/orrery, name: peers, readOnly: true}
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /data, name: data}]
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: identity, secret: {defaultMode: 288, secretName: kv-identity}}, {configMap: {name: kv-peers}, name: peers}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:kv:KvNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-quorum:
      metadata: {labels: {owner: network kv kv}, name: kv, namespace: orrery-kv}
      spec: {minAvailable: 51%, selector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}}
  - orrery:kv:KvNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network kv kv}, namespace: orrery-kv}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 7000, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}}]
            ports: [{port: 7000, protocol: TCP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}}}
            ports: [{port: 8080, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 8080, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account: {automountServiceAccountToken: false, metadata: {labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [apps], resourceNames: [kv], resources: [statefulsets/scale], verbs: [get, patch]}
        - {apiGroups: [""], resourceNames: [kv-config], resources: [configmaps], verbs: [patch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-kv}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor kv conductor}, name: conductor-results, namespace: orrery-kv}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor kv conductor}, namespace: orrery-kv}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor kv conductor}, namespace: orrery-kv}
      spec:
        egress:
          - ports: [{port: 8080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor kv conductor}, name: conductor, namespace: orrery-kv}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor kv conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-kv}
                  - {name: ORRERY_HTTP_PORT, value: "8070"}
                  - name: ORRERY_MEMBERS
                    value: '{"system":"kv","set":"kv","record":"kv-config","least":2,"most":9,"endpoints":[{"group":"replica","ordinal":0,"pod":"kv-0","url":"http://kv-0.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":1,"pod":"kv-1","url":"http://kv-1.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":2,"pod":"kv-2","url":"http://kv-2.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":3,"pod":"kv-3","url":"http://kv-3.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":4,"pod":"kv-4","url":"http://kv-4.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":5,"pod":"kv-5","url":"http://kv-5.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":6,"pod":"kv-6","url":"http://kv-6.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":7,"pod":"kv-7","url":"http://kv-7.kv.orrery-kv.svc.cluster.local:8080"},{"group":"replica","ordinal":8,"pod":"kv-8","url":"http://kv-8.kv.orrery-kv.svc.cluster.local:8080"}]}'
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: conductor
                ports: [{containerPort: 8070, name: http}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 192Mi}, requests: {cpu: 30m, memory: 192Mi}}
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
          afterLoadMs: 463000
          arrival: {kind: open, process: uniform, ratePerSecond: 300}
          capture: {items: [{name: status, request: {get: /status}}], limitBytes: 8388608, timeoutMs: 5000}
          conductorUrl: http://conductor.orrery-kv.svc.cluster.local:8070
          endpoints:
            - {group: replica, ordinal: 0, pod: kv-0, url: http://kv-0.kv.orrery-kv.svc.cluster.local:8080}
            - {group: replica, ordinal: 1, pod: kv-1, url: http://kv-1.kv.orrery-kv.svc.cluster.local:8080}
            - {group: replica, ordinal: 2, pod: kv-2, url: http://kv-2.kv.orrery-kv.svc.cluster.local:8080}
          experiment: kv
          faults: [{atMs: 15000, index: 0, kind: kill, target: {count: 1, role: leader}}]
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {get: 9, put: 1}
          parameters: {distribution: uniform, keys: 500, valueSize: 128}
          phases: {cooldownMs: 2000, measureMs: 30000, warmupMs: 5000}
          pods: {namespace: orrery-kv, selector: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}
          recovery:
            hasLeader: true
            limitMs: 393000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 30000
            unreadyMs: 60000
            waived: []
          replication: {deadlineMs: 60000}
          run: sample
          schema: orrery/run/v1
          seed: 7
          system: kv
          timeoutMs: 5000
          workers: 2
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload kv driver}, name: run-sample, namespace: orrery-kv}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload kv driver}, name: run-sample-token, namespace: orrery-kv}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload kv driver}, namespace: orrery-kv}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: kv}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: kv, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload kv driver}, name: run-sample, namespace: orrery-kv}
      spec:
        activeDeadlineSeconds: 785
        backoffLimit: 0
        completionMode: Indexed
        completions: 2
        parallelism: 2
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload kv driver}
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
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 120m, memory: 512Mi}}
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
