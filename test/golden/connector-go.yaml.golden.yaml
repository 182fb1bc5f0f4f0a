experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults:
    - {at: 3000, kind: kill, target: {count: 1, role: leader}}
    - {at: 20000, for: 5000, kind: partition, links: {isolate: {role: leader}}}
  name: connector-go
  network:
    command:
      - etcd
      - --name={name}
      - --data-dir=/data/etcd
      - --listen-client-urls=https://0.0.0.0:2379
      - --advertise-client-urls=https://{host}:2379
      - --client-cert-auth
      - --trusted-ca-file=/setup/shared/ca.crt
      - --cert-file=/setup/member/server.crt
      - --key-file=/setup/member/server.key
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://{host}:2380
      - --initial-cluster={members.map(m, m.name + '=http://' + m.host + ':2380').join(',')}
      - --listen-metrics-urls=http://0.0.0.0:2381
    connector: {command: [etcd-go], cpuLimit: 2, env: {}, image: {go: examples/connectors/etcd-go}, memory: 536870912}
    cpu: 0.15
    cpuLimit: 0.5
    env: {}
    files:
      /setup.sh: |
        #!/bin/sh
        # Creates a certificate authority, a private certificate for each member, and a shared one for the connector.
        set -eu
        key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
        openssl req -x509 $key -subj /CN=ca -keyout /tmp/ca.key -out /setup/shared/ca.crt

        issue() { # <path without extension> <host name>
          openssl req -x509 $key -subj "/CN=${2%%.*}" -keyout "$1.key" -out "$1.crt" \
            -CA /setup/shared/ca.crt -CAkey /tmp/ca.key \
            -addext "subjectAltName=DNS:$2" -addext basicConstraints=CA:FALSE
        }

        issue /setup/shared/client client
        ordinal=0
        for host in $ORRERY_MEMBERS; do
          issue "/setup/$ordinal/server" "$host"
          ordinal=$((ordinal + 1))
        done
    groups: {}
    image: {packages: [etcd-server, openssl]}
    memory: 268435456
    nodeSelectorTerms: []
    operations: {get: {call: get, headers: {}, reads: body}, put: {call: put, headers: {}, writes: true}}
    ports: {client: 2379, health: 2381, peer: 2380}
    readOnlyRootFilesystem: true
    ready: {get: /health, port: health}
    replicas: 3
    role: {call: status, headers: {}, id: json.id, leader: json.leader}
    setup: {command: [sh, /setup.sh]}
    system: custom
    volume: {path: /data, storage: 1073741824}
  objectives: [{kind: count, max: 0, metric: lost_writes}, {kind: ratio, metric: linearizable, min: 1}]
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 50}
    operations: {get: 4, put: 1}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 35000, warmup: 3000}
    timeout: 5000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels:
          owner: simulation connector-go connector-go
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-connector-go
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation connector-go connector-go}, namespace: orrery-connector-go}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: connector-go, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation connector-go connector-go}, name: stored-data, namespace: orrery-connector-go}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network connector-go custom}, namespace: orrery-connector-go}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 2379, protocol: TCP}, {port: 2380, protocol: TCP}, {port: 2381, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 2379, protocol: TCP}, {port: 2380, protocol: TCP}, {port: 2381, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-member-files:
      data:
        file-0: |
          #!/bin/sh
          # Creates a certificate authority, a private certificate for each member, and a shared one for the connector.
          set -eu
          key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
          openssl req -x509 $key -subj /CN=ca -keyout /tmp/ca.key -out /setup/shared/ca.crt

          issue() { # <path without extension> <host name>
            openssl req -x509 $key -subj "/CN=${2%%.*}" -keyout "$1.key" -out "$1.crt" \
              -CA /setup/shared/ca.crt -CAkey /tmp/ca.key \
              -addext "subjectAltName=DNS:$2" -addext basicConstraints=CA:FALSE
          }

          issue /setup/shared/client client
          ordinal=0
          for host in $ORRERY_MEMBERS; do
            issue "/setup/$ordinal/server" "$host"
            ordinal=$((ordinal + 1))
          done
      metadata: {labels: {orrery.dev/group: member, owner: network connector-go custom}, name: member-files, namespace: orrery-connector-go}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: setup connector-go setup}, name: setup, namespace: orrery-connector-go}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup connector-go setup}, name: setup, namespace: orrery-connector-go}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup connector-go setup}, name: setup, namespace: orrery-connector-go}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-connector-go}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup connector-go setup}, namespace: orrery-connector-go}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata:
        annotations: {pulumi.com/replaceUnready: "true"}
        labels: {owner: setup connector-go setup}
        name: setup
        namespace: orrery-connector-go
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup connector-go setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-connector-go","members":3,"inputs":"{\"network.files./setup.sh\":\"sha256:29dea9dad8d66f7e\",\"network.replicas\":\"3\",\"network.setup.command\":\"sha256:d7fb9666d3fad0ce\"}"}'
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-store
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts:
                  - {mountPath: /setup, name: setup, readOnly: true}
                  - {mountPath: /var/run/secrets/kubernetes.io/serviceaccount, name: token, readOnly: true}
            enableServiceLinks: false
            initContainers:
              - command: [/bin/busybox, mkdir, -p, /setup/shared, /setup/0, /setup/1, /setup/2]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: folders
                resources: {limits: {cpu: "1", memory: 16Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /setup, name: setup}]
              - command: [sh, /setup.sh]
                env:
                  - name: ORRERY_MEMBERS
                    value: member-0.member.orrery-connector-go.svc.cluster.local member-1.member.orrery-connector-go.svc.cluster.local member-2.member.orrery-connector-go.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 1 1 1}
                image: orrery.dev/packages__etcd-server__openssl:0123456789ab
                imagePullPolicy: IfNotPresent
                name: setup
                resources: {limits: {cpu: "1", memory: 256Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts:
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /data, name: data}
                  - {mountPath: /setup.sh, name: files, readOnly: true, subPath: file-0}
                  - {mountPath: /setup, name: setup}
            restartPolicy: Never
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            serviceAccountName: setup
            terminationGracePeriodSeconds: 1
            volumes:
              - {emptyDir: {}, name: tmp}
              - {configMap: {items: [{key: file-0, mode: 365, path: file-0}], name: member-files}, name: files}
              - {emptyDir: {}, name: data}
              - {emptyDir: {}, name: setup}
              - name: token
                projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {items: [{key: ca.crt, path: ca.crt}], name: kube-root-ca.crt}}]}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-setup-record:
      data:
        stored-setup: '{"network.files./setup.sh":"sha256:29dea9dad8d66f7e","network.replicas":"3","network.setup.command":"sha256:d7fb9666d3fad0ce"}'
      metadata: {labels: {owner: setup connector-go setup}, name: stored-setup, namespace: orrery-connector-go}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network connector-go custom}
        name: member
        namespace: orrery-connector-go
      spec:
        clusterIP: None
        ports: [{name: client, port: 2379}, {name: peer, port: 2380}, {name: health, port: 2381}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network connector-go custom}
        name: member
        namespace: orrery-connector-go
      spec:
        podManagementPolicy: Parallel
        replicas: 3
        selector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: ec31c373ca9c}
            labels: {orrery.dev/group: member, owner: network connector-go custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command:
                  - etcd
                  - --name=$(ORRERY_POD)
                  - --data-dir=/data/etcd
                  - --listen-client-urls=https://0.0.0.0:2379
                  - --advertise-client-urls=https://$(ORRERY_HOST):2379
                  - --client-cert-auth
                  - --trusted-ca-file=/setup/shared/ca.crt
                  - --cert-file=/setup/member/server.crt
                  - --key-file=/setup/member/server.key
                  - --listen-peer-urls=http://0.0.0.0:2380
                  - --initial-advertise-peer-urls=http://$(ORRERY_HOST):2380
                  - --initial-cluster=member-0=http://member-0.member.orrery-connector-go.svc.cluster.local:2380,member-1=http://member-1.member.orrery-connector-go.svc.cluster.local:2380,member-2=http://member-2.member.orrery-connector-go.svc.cluster.local:2380
                  - --listen-metrics-urls=http://0.0.0.0:2381
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-connector-go.svc.cluster.local}
                image: orrery.dev/packages__etcd-server__openssl:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 2379, name: client}, {containerPort: 2380, name: peer}, {containerPort: 2381, name: health}]
                readinessProbe: {httpGet: {path: /health, port: 2381}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 500m, memory: 256Mi}, requests: {cpu: 150m, memory: 256Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /data, name: data}
                  - {mountPath: /setup.sh, name: files, readOnly: true, subPath: file-0}
                  - {mountPath: /setup, name: setup, readOnly: true}
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /tmp, name: tmp}, {mountPath: /data, name: data}]
            enableServiceLinks: false
            initContainers:
              - args:
                  - workloads/setup/main.ts
                  - start
                  - '{"services":{"member.orrery-connector-go.svc.cluster.local":3},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)"}}'
                env: [{name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-start
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts:
                  - {mountPath: /run/orrery/archive, name: archive, readOnly: true}
                  - {mountPath: /run/orrery/started, name: started, readOnly: true}
                  - {mountPath: /setup, name: setup}
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom, orrery.dev/group: member}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes:
              - {emptyDir: {}, name: tmp}
              - {configMap: {items: [{key: file-0, mode: 365, path: file-0}], name: member-files}, name: files}
              - {configMap: {name: members-started, optional: true}, name: started}
              - name: archive
                projected:
                  sources:
                    - {secret: {name: setup-0}}
                    - {secret: {name: setup-1}}
                    - {secret: {name: setup-2}}
                    - {secret: {name: setup-3}}
                    - {secret: {name: setup-4}}
                    - {secret: {name: setup-5}}
                    - {secret: {name: setup-6}}
                    - {secret: {name: setup-7}}
              - {emptyDir: {}, name: setup}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:custom:CustomNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-member-budget:
      metadata: {labels: {orrery.dev/group: member, owner: network connector-go custom}, name: member, namespace: orrery-connector-go}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started:
      data: {started: ""}
      metadata: {labels: {owner: network connector-go custom}, name: members-started, namespace: orrery-connector-go}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor, namespace: orrery-connector-go}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor, namespace: orrery-connector-go}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor, namespace: orrery-connector-go}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor, namespace: orrery-connector-go}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-connector-go}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor-results, namespace: orrery-connector-go}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor connector-go conductor}
        name: conductor
        namespace: orrery-connector-go
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor connector-go conductor}, namespace: orrery-connector-go}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor connector-go conductor}, namespace: orrery-connector-go}
      spec:
        egress:
          - ports: [{port: 2379, protocol: TCP}, {port: 2380, protocol: TCP}, {port: 2381, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor connector-go conductor}, name: conductor, namespace: orrery-connector-go}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor connector-go conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-connector-go}
                  - {name: ORRERY_HTTP_PORT, value: "8070"}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: ORRERY_CONNECTOR_PIPES, value: /run/orrery/connector}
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
                  - {mountPath: /run/orrery/connector, name: connector-pipes}
            enableServiceLinks: false
            initContainers:
              - args: [workloads/setup/main.ts, start, '{"services":{},"setup":{"archive":"/run/orrery/archive"}}']
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-start
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts: [{mountPath: /run/orrery/archive, name: archive, readOnly: true}, {mountPath: /setup, name: setup}]
              - command: [/bin/busybox, cp, /bin/busybox, /run/orrery/connector/busybox]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-connector-tools
                resources: {limits: {cpu: "1", memory: 16Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/connector, name: connector-pipes}]
              - command:
                  - /run/orrery/connector/busybox
                  - sh
                  - -c
                  - |-
                    pipes=$1 run=$2
                    shift 2
                    trap 'exit 0' TERM
                    while "$run" rm -f "$pipes/session" "$pipes/in" "$pipes/out" "$pipes/log" &&
                      "$run" mkfifo "$pipes/in" "$pipes/out" "$pipes/log" "$pipes/session"; do
                      exec 3<"$pipes/session"
                      "$run" setsid "$run" sh -c '"$@" <"$0/in" >"$0/out"; printf "\norrery: the connector exited with code %s\n" $? >&2' "$pipes" "$@" 2>"$pipes/log" 3<&- &
                      read -r _ <&3
                      exec 3<&-
                      kill -9 -$! $! 2>/dev/null
                      wait
                    done &
                    wait $!
                  - connector
                  - /run/orrery/connector
                  - /run/orrery/connector/busybox
                  - etcd-go
                env: []
                image: orrery.dev/custom__etcd-go-99e8b014:0123456789ab
                imagePullPolicy: IfNotPresent
                name: connector
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 30m, memory: 128Mi}}
                restartPolicy: Always
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /run/orrery/connector, name: connector-pipes}
                  - {mountPath: /tmp, name: connector-tmp}
                  - {mountPath: /var/run/secrets/kubernetes.io/serviceaccount, name: connector-no-token, readOnly: true}
                  - {mountPath: /setup, name: setup, readOnly: true}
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
              - name: archive
                projected:
                  sources:
                    - {secret: {name: setup-0}}
                    - {secret: {name: setup-1}}
                    - {secret: {name: setup-2}}
                    - {secret: {name: setup-3}}
                    - {secret: {name: setup-4}}
                    - {secret: {name: setup-5}}
                    - {secret: {name: setup-6}}
                    - {secret: {name: setup-7}}
              - {emptyDir: {}, name: setup}
              - {emptyDir: {}, name: connector-pipes}
              - {emptyDir: {}, name: connector-tmp}
              - {emptyDir: {}, name: connector-no-token}
  - {orrery:components:Simulation$orrery:workload:LinkAgents::link-agents: {}}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Namespace::link-agents-namespace:
      metadata:
        labels:
          app.kubernetes.io/instance: connector-go
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-connector-go-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}, namespace: orrery-connector-go-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent connector-go fault-agent}, name: fault-agent, namespace: orrery-connector-go-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent connector-go fault-agent}
        name: fault-agent
        namespace: orrery-connector-go-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent connector-go fault-agent}, namespace: orrery-connector-go-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-connector-go}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent connector-go fault-agent}
        name: fault-agent
        namespace: orrery-connector-go-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent connector-go fault-agent}}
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
                resources: {limits: {cpu: 2000m, memory: 64Mi}, requests: {cpu: 20m, memory: 64Mi}}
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
      metadata: {labels: {owner: conductor connector-go conductor}, namespace: orrery-connector-go}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-connector-go-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: fault-agent}, namespace: orrery-connector-go}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 413000
          arrival: {kind: open, process: uniform, ratePerSecond: 50}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          conductorUrl: http://conductor.orrery-connector-go.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-connector-go.svc.cluster.local:2379}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-connector-go.svc.cluster.local:2379}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-connector-go.svc.cluster.local:2379}
          experiment: connector-go
          faults:
            - {atMs: 3000, index: 0, kind: kill, target: {count: 1, role: leader}}
            - atMs: 20000
              forMs: 5000
              index: 1
              kind: partition
              links: {isolate: {role: leader}}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-connector-go-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {get: 4, put: 1}
          parameters:
            connector: {protocol: 1}
            distribution: uniform
            keys: 100
            operations: {get: {call: get, headers: {}, reads: body}, put: {call: put, headers: {}, writes: true}}
            ports: {client: 2379, health: 2381, peer: 2380}
            ready: {get: /health, port: health}
            role: {call: status, headers: {}, id: json.id, leader: json.leader}
            valueSize: 32
          phases: {cooldownMs: 2000, measureMs: 35000, warmupMs: 3000}
          pods: {namespace: orrery-connector-go, selector: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}
          recovery:
            hasLeader: true
            limitMs: 403000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 30000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          system: custom
          timeoutMs: 5000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload connector-go driver}, name: run-sample, namespace: orrery-connector-go}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload connector-go driver}, name: run-sample-token, namespace: orrery-connector-go}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload connector-go driver}, namespace: orrery-connector-go}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 2379, protocol: TCP}, {port: 2380, protocol: TCP}, {port: 2381, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: connector-go, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload connector-go driver}, name: run-sample, namespace: orrery-connector-go}
      spec:
        activeDeadlineSeconds: 738
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload connector-go driver}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [workloads/driver.ts]
                env:
                  - {name: ORRERY_RUN_SPEC, value: /etc/orrery/spec.json}
                  - {name: ORRERY_RUN_TOKEN_FILE, value: /run/orrery/token/token}
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                  - {name: ORRERY_CONNECTOR_PIPES, value: /run/orrery/connector}
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: driver
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 70m, memory: 512Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /etc/orrery, name: spec, readOnly: true}
                  - {mountPath: /run/orrery/token, name: token, readOnly: true}
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /run/orrery/connector, name: connector-pipes}
            enableServiceLinks: false
            initContainers:
              - args: [workloads/setup/main.ts, start, '{"services":{},"setup":{"archive":"/run/orrery/archive"}}']
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-start
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts: [{mountPath: /run/orrery/archive, name: archive, readOnly: true}, {mountPath: /setup, name: setup}]
              - command: [/bin/busybox, cp, /bin/busybox, /run/orrery/connector/busybox]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-connector-tools
                resources: {limits: {cpu: "1", memory: 16Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/connector, name: connector-pipes}]
              - command:
                  - /run/orrery/connector/busybox
                  - sh
                  - -c
                  - |-
                    pipes=$1 run=$2
                    shift 2
                    trap 'exit 0' TERM
                    while "$run" rm -f "$pipes/session" "$pipes/in" "$pipes/out" "$pipes/log" &&
                      "$run" mkfifo "$pipes/in" "$pipes/out" "$pipes/log" "$pipes/session"; do
                      exec 3<"$pipes/session"
                      "$run" setsid "$run" sh -c '"$@" <"$0/in" >"$0/out"; printf "\norrery: the connector exited with code %s\n" $? >&2' "$pipes" "$@" 2>"$pipes/log" 3<&- &
                      read -r _ <&3
                      exec 3<&-
                      kill -9 -$! $! 2>/dev/null
                      wait
                    done &
                    wait $!
                  - connector
                  - /run/orrery/connector
                  - /run/orrery/connector/busybox
                  - etcd-go
                env: []
                image: orrery.dev/custom__etcd-go-99e8b014:0123456789ab
                imagePullPolicy: IfNotPresent
                name: connector
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 70m, memory: 128Mi}}
                restartPolicy: Always
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /run/orrery/connector, name: connector-pipes}
                  - {mountPath: /tmp, name: connector-tmp}
                  - {mountPath: /var/run/secrets/kubernetes.io/serviceaccount, name: connector-no-token, readOnly: true}
                  - {mountPath: /setup, name: setup, readOnly: true}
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
              - name: archive
                projected:
                  sources:
                    - {secret: {name: setup-0}}
                    - {secret: {name: setup-1}}
                    - {secret: {name: setup-2}}
                    - {secret: {name: setup-3}}
                    - {secret: {name: setup-4}}
                    - {secret: {name: setup-5}}
                    - {secret: {name: setup-6}}
                    - {secret: {name: setup-7}}
              - {emptyDir: {}, name: setup}
              - {emptyDir: {}, name: connector-pipes}
              - {emptyDir: {}, name: connector-tmp}
              - {emptyDir: {}, name: connector-no-token}
