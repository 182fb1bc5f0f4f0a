experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults:
    - {at: 3000, for: 5000, kind: kill, target: {ordinals: [3]}}
    - {at: 25000, for: 6000, kind: partition, links: {between: [{ordinals: [0, 1]}, {ordinals: [2, 3]}]}}
  name: neo
  network:
    chain:
      archive: true
      block: {call: block, hash: json.hash, headers: {}, parent: json.parent, transactions: json.transactions}
      final: head
      head: {call: head, headers: {}, height: body}
      state: {call: state, headers: {}, value: body}
    command: [cli, node, --config-file, /setup/member/node.yml]
    connector: {command: [neo-go], cpuLimit: 2, env: {}, image: {go: examples/connectors/neo-go}, memory: 536870912}
    cpu: 0.1
    cpuLimit: 0.5
    env: {}
    files: {}
    groups: {}
    image: {go: github.com/nspcc-dev/neo-go/cli@v0.120.0}
    memory: 402653184
    nodeSelectorTerms: []
    operations: {transfer: {call: transfer, headers: {}, transaction: body}}
    ports: {p2p: 20333, rpc: 30333}
    readOnlyRootFilesystem: true
    replicas: 4
    setup: {command: [neo-go, setup], image: {go: examples/connectors/neo-go}}
    system: custom
    volume: {path: /data, storage: 1073741824}
  objectives: []
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 10}
    operations: {transfer: 1}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 45000, warmup: 5000}
    timeout: 5000
    workers: 2
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation neo neo, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-neo
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all: {metadata: {labels: {owner: simulation neo neo}, namespace: orrery-neo}, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: neo, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation neo neo}, name: stored-data, namespace: orrery-neo}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-holds: {metadata: {labels: {owner: simulation neo neo}, name: orrery-hold, namespace: orrery-neo}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network neo custom}, namespace: orrery-neo}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 30333, protocol: TCP}, {port: 20333, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 30333, protocol: TCP}, {port: 20333, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account: {automountServiceAccountToken: false, metadata: {labels: {owner: setup neo setup}, name: setup, namespace: orrery-neo}}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup neo setup}, name: setup, namespace: orrery-neo}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup neo setup}, name: setup, namespace: orrery-neo}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-neo}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup neo setup}, namespace: orrery-neo}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata: {annotations: {pulumi.com/replaceUnready: "true"}, labels: {owner: setup neo setup}, name: setup, namespace: orrery-neo}
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup neo setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-neo","members":4,"inputs":"{\"network.replicas\":\"4\",\"network.setup.command\":\"sha256:ac94aaa7e4e875f2\"}"}'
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
              - command: [/bin/busybox, mkdir, -p, /setup/shared, /setup/0, /setup/1, /setup/2, /setup/3]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: folders
                resources: {limits: {cpu: "1", memory: 16Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /setup, name: setup}]
              - command: [neo-go, setup]
                env:
                  - name: ORRERY_MEMBERS
                    value: member-0.member.orrery-neo.svc.cluster.local member-1.member.orrery-neo.svc.cluster.local member-2.member.orrery-neo.svc.cluster.local member-3.member.orrery-neo.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 1 1 1 1}
                image: orrery.dev/custom__neo-go-f00a7d9b:0123456789ab
                imagePullPolicy: IfNotPresent
                name: setup
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts: [{mountPath: /tmp, name: tmp}, {mountPath: /data, name: data}, {mountPath: /setup, name: setup}]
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
              - {emptyDir: {}, name: data}
              - {emptyDir: {}, name: setup}
              - name: token
                projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {items: [{key: ca.crt, path: ca.crt}], name: kube-root-ca.crt}}]}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-setup-record:
      data: {stored-setup: '{"network.replicas":"4","network.setup.command":"sha256:ac94aaa7e4e875f2"}'}
      metadata: {labels: {owner: setup neo setup}, name: stored-setup, namespace: orrery-neo}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network neo custom}
        name: member
        namespace: orrery-neo
      spec:
        clusterIP: None
        ports: [{name: rpc, port: 30333}, {name: p2p, port: 20333}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network neo custom}
        name: member
        namespace: orrery-neo
      spec:
        podManagementPolicy: Parallel
        replicas: 4
        selector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/group: member, owner: network neo custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [cli, node, --config-file, /setup/member/node.yml]
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-neo.svc.cluster.local}
                image: orrery.dev/custom__cli-b7b19fa9:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 30333, name: rpc}, {containerPort: 20333, name: p2p}]
                readinessProbe: {periodSeconds: 1, tcpSocket: {port: 30333}, timeoutSeconds: 2}
                resources: {limits: {cpu: 500m, memory: 384Mi}, requests: {cpu: 100m, memory: 384Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /tmp, name: tmp}, {mountPath: /data, name: data}, {mountPath: /setup, name: setup, readOnly: true}]
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /tmp, name: tmp}, {mountPath: /data, name: data}]
            enableServiceLinks: false
            initContainers:
              - command:
                  - /bin/busybox
                  - sh
                  - -c
                  - |-
                    trap "exit 0" TERM
                    while [ -f "$0/$POD_NAME" ]; do
                      read -r expiry < "$0/$POD_NAME"
                      [ "$expiry" -gt "$(/bin/busybox date +%s)" ] || break
                      sleep 1 &
                      wait
                    done
                  - /run/orrery/holds
                env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: orrery-hold
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 16Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/holds, name: orrery-hold, readOnly: true}]
              - args:
                  - workloads/setup/main.ts
                  - start
                  - '{"services":{"member.orrery-neo.svc.cluster.local":4},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)"}}'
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom, orrery.dev/group: member}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes:
              - {emptyDir: {}, name: tmp}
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
              - {configMap: {name: orrery-hold, optional: true}, name: orrery-hold}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:custom:CustomNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-member-budget:
      metadata: {labels: {orrery.dev/group: member, owner: network neo custom}, name: member, namespace: orrery-neo}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started: {data: {started: ""}, metadata: {labels: {owner: network neo custom}, name: members-started, namespace: orrery-neo}}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account: {automountServiceAccountToken: false, metadata: {labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resourceNames: [orrery-hold], resources: [configmaps], verbs: [patch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-neo}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor neo conductor}, name: conductor-results, namespace: orrery-neo}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor neo conductor}, namespace: orrery-neo}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor neo conductor}, namespace: orrery-neo}
      spec:
        egress:
          - ports: [{port: 30333, protocol: TCP}, {port: 20333, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor neo conductor}, name: conductor, namespace: orrery-neo}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor neo conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-neo}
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
                  - neo-go
                env: []
                image: orrery.dev/custom__neo-go-f00a7d9b:0123456789ab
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
          app.kubernetes.io/instance: neo
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-neo-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}, namespace: orrery-neo-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent neo fault-agent}, name: fault-agent, namespace: orrery-neo-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent neo fault-agent}
        name: fault-agent
        namespace: orrery-neo-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent neo fault-agent}, namespace: orrery-neo-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-neo}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent neo fault-agent}
        name: fault-agent
        namespace: orrery-neo-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent neo fault-agent}}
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
      metadata: {labels: {owner: conductor neo conductor}, namespace: orrery-neo}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-neo-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: fault-agent}, namespace: orrery-neo}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 879000
          arrival: {kind: open, process: uniform, ratePerSecond: 10}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          chain: {depth: 0, isArchive: true, operations: [transfer], settleMs: 60000, weights: [1, 1, 1, 1]}
          conductorUrl: http://conductor.orrery-neo.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-neo.svc.cluster.local:30333}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-neo.svc.cluster.local:30333}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-neo.svc.cluster.local:30333}
            - {group: member, ordinal: 3, pod: member-3, url: http://member-3.member.orrery-neo.svc.cluster.local:30333}
          experiment: neo
          faults:
            - {atMs: 3000, forMs: 5000, index: 0, kind: kill, target: {ordinals: [3]}}
            - atMs: 25000
              forMs: 6000
              index: 1
              kind: partition
              links: {between: [{ordinals: [0, 1]}, {ordinals: [2, 3]}]}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-neo-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {transfer: 1}
          parameters:
            chain:
              block: {call: block, hash: json.hash, headers: {}, parent: json.parent, transactions: json.transactions}
              final: head
              head: {call: head, headers: {}, height: body}
              state: {call: state, headers: {}, value: body}
            connector: {protocol: 1}
            distribution: uniform
            keys: 100
            operations: {transfer: {call: transfer, headers: {}, transaction: body}}
            ports: {p2p: 20333, rpc: 30333}
            valueSize: 32
          phases: {cooldownMs: 2000, measureMs: 45000, warmupMs: 5000}
          pods: {namespace: orrery-neo, selector: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}
          recovery:
            limitMs: 759000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 65000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          state: {properties: [state, history], waived: []}
          system: custom
          timeoutMs: 5000
          workers: 2
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload neo driver}, name: run-sample, namespace: orrery-neo}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload neo driver}, name: run-sample-token, namespace: orrery-neo}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload neo driver}, namespace: orrery-neo}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 30333, protocol: TCP}, {port: 20333, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: neo, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload neo driver}, name: run-sample, namespace: orrery-neo}
      spec:
        activeDeadlineSeconds: 1216
        backoffLimit: 0
        completionMode: Indexed
        completions: 2
        parallelism: 2
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload neo driver}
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
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 50m, memory: 512Mi}}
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
                  - neo-go
                env: []
                image: orrery.dev/custom__neo-go-f00a7d9b:0123456789ab
                imagePullPolicy: IfNotPresent
                name: connector
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 50m, memory: 128Mi}}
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
