experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults:
    - {at: 5000, for: 20000, kind: kill, target: {ordinals: [3]}}
    - {at: 38000, for: 10000, kind: partition, links: {between: [{ordinals: [0, 1]}, {ordinals: [2, 3]}]}}
  name: cometbft
  network:
    chain:
      block:
        evidence: "(has(json.result.block.evidence) && json.result.block.evidence.evidence != null ? json.result.block.evidence.evidence : []).filter(one, has(one.value.vote_a)).map(one, one.value.vote_a.validator_address)"
        hash: json.result.block_id.hash
        headers: {}
        height: json.result.block.header.height
        json: {id: 1, jsonrpc: "2.0", method: block, params: {height: "{string(height)}"}}
        parent: json.result.block.header.last_block_id.hash
        post: /
        proposer: "has(json.result.block.header.proposer_address) ? json.result.block.header.proposer_address : ''"
        signers: "(has(json.result.block.last_commit) ? json.result.block.last_commit.signatures : []).filter(vote, vote.block_id_flag == 2).map(vote, vote.validator_address)"
        transactions: json.result.block.data.txs
        validators: "(has(json.result.block.last_commit) ? json.result.block.last_commit.signatures : []).map(vote, vote.validator_address)"
      final: head
      head: {headers: {}, height: json.result.sync_info.latest_block_height, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
      preset: cometbft
      state:
        headers: {}
        json: {id: 1, jsonrpc: "2.0", method: block_results, params: {height: "{string(height)}"}}
        optionalValue: "has(json.result.app_hash) && json.result.app_hash != null ? json.result.app_hash : ''"
        post: /
        value: "json.result.txs_results == null ? [] : json.result.txs_results.map(r, [r.code, r.data, r.gas_wanted, r.gas_used])"
      validator: {headers: {}, id: json.result.validator_info.address, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
    command: [cometbft, node, --proxy_app=persistent_kvstore, --rpc.laddr=tcp://0.0.0.0:26657]
    cpu: 0.15
    env: {CMTHOME: /data}
    files:
      /setup.sh: |
        #!/bin/sh
        # Writes the keys, genesis and configuration of each member and twin to /setup/<ordinal>. It turns evidence off,
        # because the kvstore application would take the voting weight of twins away.
        set -eu; set -- $ORRERY_TWINS; twins=$#; set -- $ORRERY_MEMBERS
        CMTHOME=/tmp/cometbft cometbft testnet --v $# --n $twins --o /setup --node-dir-prefix "" \
          $(printf -- '--hostname %s ' $ORRERY_MEMBERS $ORRERY_TWINS)
        awk 'BEGIN { split(ENVIRON["ORRERY_WEIGHTS"], weights) } /"power"/ { sub(/[0-9]+/, weights[++n]) }
          /"max_bytes": "1048576"/ { sub(/[0-9]+/, 0) } 1' /setup/0/config/genesis.json >/tmp/genesis.json
        for config in /setup/*/config; do cp /tmp/genesis.json $config; done
        sed -i -e 's/^pex = .*/pex = false/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
          -e 's/^timeout_broadcast_tx_commit = .*/timeout_broadcast_tx_commit = "60s"/' \
          -e 's/^max_subscription_clients = .*/max_subscription_clients = 1000/' \
          -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
        # A twin can stall on a block that it makes while connected to its member, so the chain waits for the load.
        [ $twins = 0 ] || sed -i 's/^create_empty_blocks = .*/create_empty_blocks = false/' /setup/*/config/config.toml
    groups: {}
    image: {go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21, pull: cometbft/cometbft:v0.38.21}
    memory: 268435456
    nodeSelectorTerms: []
    operations:
      send:
        headers: {}
        json: {id: 1, jsonrpc: "2.0", method: broadcast_tx_commit, params: {tx: "{(key + '=' + value).base64()}"}}
        ok: has(json.result) && json.result.check_tx.code == 0 && json.result.tx_result.code == 0
        post: /
        transaction: (key + '=' + value).base64()
    ports: {p2p: 26656, rpc: 26657}
    readOnlyRootFilesystem: true
    replicas: 4
    setup: {command: [sh, /setup.sh], copyTo: /data}
    system: custom
    volume: {path: /data, storage: 1073741824}
  objectives:
    - {kind: count, max: 0, metric: lost_transactions}
    - {kind: duration, max: 10000, metric: send.finality.p50}
    - {kind: duration, max: 45000, metric: send.finality.p95}
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 10}
    operations: {send: 1}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 60000, warmup: 5000}
    timeout: 60000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels:
          owner: simulation cometbft cometbft
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-cometbft
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation cometbft cometbft}, namespace: orrery-cometbft}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: cometbft, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation cometbft cometbft}, name: stored-data, namespace: orrery-cometbft}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-holds: {metadata: {labels: {owner: simulation cometbft cometbft}, name: orrery-hold, namespace: orrery-cometbft}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network cometbft custom}, namespace: orrery-cometbft}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-member-files:
      data:
        file-0: |
          #!/bin/sh
          # Writes the keys, genesis and configuration of each member and twin to /setup/<ordinal>. It turns evidence off,
          # because the kvstore application would take the voting weight of twins away.
          set -eu; set -- $ORRERY_TWINS; twins=$#; set -- $ORRERY_MEMBERS
          CMTHOME=/tmp/cometbft cometbft testnet --v $# --n $twins --o /setup --node-dir-prefix "" \
            $(printf -- '--hostname %s ' $ORRERY_MEMBERS $ORRERY_TWINS)
          awk 'BEGIN { split(ENVIRON["ORRERY_WEIGHTS"], weights) } /"power"/ { sub(/[0-9]+/, weights[++n]) }
            /"max_bytes": "1048576"/ { sub(/[0-9]+/, 0) } 1' /setup/0/config/genesis.json >/tmp/genesis.json
          for config in /setup/*/config; do cp /tmp/genesis.json $config; done
          sed -i -e 's/^pex = .*/pex = false/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
            -e 's/^timeout_broadcast_tx_commit = .*/timeout_broadcast_tx_commit = "60s"/' \
            -e 's/^max_subscription_clients = .*/max_subscription_clients = 1000/' \
            -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
          # A twin can stall on a block that it makes while connected to its member, so the chain waits for the load.
          [ $twins = 0 ] || sed -i 's/^create_empty_blocks = .*/create_empty_blocks = false/' /setup/*/config/config.toml
      metadata: {labels: {orrery.dev/group: member, owner: network cometbft custom}, name: member-files, namespace: orrery-cometbft}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account: {automountServiceAccountToken: false, metadata: {labels: {owner: setup cometbft setup}, name: setup, namespace: orrery-cometbft}}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup cometbft setup}, name: setup, namespace: orrery-cometbft}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup cometbft setup}, name: setup, namespace: orrery-cometbft}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-cometbft}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup cometbft setup}, namespace: orrery-cometbft}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata: {annotations: {pulumi.com/replaceUnready: "true"}, labels: {owner: setup cometbft setup}, name: setup, namespace: orrery-cometbft}
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup cometbft setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-cometbft","members":4,"inputs":"{\"network.env.CMTHOME\":\"sha256:81ce9ab86d722f21\",\"network.files./setup.sh\":\"sha256:01700a306a17faff\",\"network.replicas\":\"4\",\"network.setup.command\":\"sha256:d7fb9666d3fad0ce\"}"}'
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
              - command: [sh, /setup.sh]
                env:
                  - name: ORRERY_MEMBERS
                    value: member-0.member.orrery-cometbft.svc.cluster.local member-1.member.orrery-cometbft.svc.cluster.local member-2.member.orrery-cometbft.svc.cluster.local member-3.member.orrery-cometbft.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 1 1 1 1}
                  - {name: CMTHOME, value: /data}
                image: orrery.dev/custom__cometbft-a9005b4b:0123456789ab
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
        stored-setup: '{"network.env.CMTHOME":"sha256:81ce9ab86d722f21","network.files./setup.sh":"sha256:01700a306a17faff","network.replicas":"4","network.setup.command":"sha256:d7fb9666d3fad0ce"}'
      metadata: {labels: {owner: setup cometbft setup}, name: stored-setup, namespace: orrery-cometbft}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network cometbft custom}
        name: member
        namespace: orrery-cometbft
      spec:
        clusterIP: None
        ports: [{name: rpc, port: 26657}, {name: p2p, port: 26656}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network cometbft custom}
        name: member
        namespace: orrery-cometbft
      spec:
        podManagementPolicy: Parallel
        replicas: 4
        selector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: b0bc752539a5}
            labels: {orrery.dev/group: member, owner: network cometbft custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [cometbft, node, --proxy_app=persistent_kvstore, --rpc.laddr=tcp://0.0.0.0:26657]
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-cometbft.svc.cluster.local}
                  - {name: CMTHOME, value: /data}
                image: orrery.dev/custom__cometbft-a9005b4b:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 26657, name: rpc}, {containerPort: 26656, name: p2p}]
                readinessProbe: {periodSeconds: 1, tcpSocket: {port: 26657}, timeoutSeconds: 2}
                resources: {limits: {cpu: 300m, memory: 256Mi}, requests: {cpu: 150m, memory: 256Mi}}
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
                  - '{"services":{"member.orrery-cometbft.svc.cluster.local":4},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)","copyTo":"/data"}}'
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
                  - {mountPath: /data, name: data}
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom, orrery.dev/group: member}}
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
              - {configMap: {name: orrery-hold, optional: true}, name: orrery-hold}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:custom:CustomNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-member-budget:
      metadata: {labels: {orrery.dev/group: member, owner: network cometbft custom}, name: member, namespace: orrery-cometbft}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started: {data: {started: ""}, metadata: {labels: {owner: network cometbft custom}, name: members-started, namespace: orrery-cometbft}}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor, namespace: orrery-cometbft}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor, namespace: orrery-cometbft}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor, namespace: orrery-cometbft}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resourceNames: [orrery-hold], resources: [configmaps], verbs: [patch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor, namespace: orrery-cometbft}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-cometbft}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor-results, namespace: orrery-cometbft}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor cometbft conductor}
        name: conductor
        namespace: orrery-cometbft
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor cometbft conductor}, namespace: orrery-cometbft}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor cometbft conductor}, namespace: orrery-cometbft}
      spec:
        egress:
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor cometbft conductor}, name: conductor, namespace: orrery-cometbft}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor cometbft conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-cometbft}
                  - {name: ORRERY_HTTP_PORT, value: "8070"}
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
  - {orrery:components:Simulation$orrery:workload:LinkAgents::link-agents: {}}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Namespace::link-agents-namespace:
      metadata:
        labels:
          app.kubernetes.io/instance: cometbft
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-cometbft-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}, namespace: orrery-cometbft-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent cometbft fault-agent}, name: fault-agent, namespace: orrery-cometbft-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent cometbft fault-agent}
        name: fault-agent
        namespace: orrery-cometbft-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent cometbft fault-agent}, namespace: orrery-cometbft-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-cometbft}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent cometbft fault-agent}
        name: fault-agent
        namespace: orrery-cometbft-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent cometbft fault-agent}}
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
      metadata: {labels: {owner: conductor cometbft conductor}, namespace: orrery-cometbft}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-cometbft-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: fault-agent}, namespace: orrery-cometbft}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 1074000
          arrival: {kind: open, process: uniform, ratePerSecond: 10}
          capture:
            items:
              - {name: status, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}}
              - {name: peers, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: net_info, params: {}}, post: /}}
              - {name: consensus, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: dump_consensus_state, params: {}}, post: /}}
              - {name: pool, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: unconfirmed_txs, params: {}}, post: /}}
            limitBytes: 8388608
            timeoutMs: 5000
          chain: {depth: 0, needsAllTransactions: true, operations: [send], settleMs: 60000, weights: [1, 1, 1, 1]}
          conductorUrl: http://conductor.orrery-cometbft.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-cometbft.svc.cluster.local:26657}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-cometbft.svc.cluster.local:26657}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-cometbft.svc.cluster.local:26657}
            - {group: member, ordinal: 3, pod: member-3, url: http://member-3.member.orrery-cometbft.svc.cluster.local:26657}
          experiment: cometbft
          faults:
            - {atMs: 5000, forMs: 20000, index: 0, kind: kill, target: {ordinals: [3]}}
            - atMs: 38000
              forMs: 10000
              index: 1
              kind: partition
              links: {between: [{ordinals: [0, 1]}, {ordinals: [2, 3]}]}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-cometbft-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {send: 1}
          parameters:
            chain:
              block:
                evidence: "(has(json.result.block.evidence) && json.result.block.evidence.evidence != null ? json.result.block.evidence.evidence : []).filter(one, has(one.value.vote_a)).map(one, one.value.vote_a.validator_address)"
                hash: json.result.block_id.hash
                headers: {}
                height: json.result.block.header.height
                json: {id: 1, jsonrpc: "2.0", method: block, params: {height: "{string(height)}"}}
                parent: json.result.block.header.last_block_id.hash
                post: /
                proposer: "has(json.result.block.header.proposer_address) ? json.result.block.header.proposer_address : ''"
                signers: "(has(json.result.block.last_commit) ? json.result.block.last_commit.signatures : []).filter(vote, vote.block_id_flag == 2).map(vote, vote.validator_address)"
                transactions: json.result.block.data.txs
                validators: "(has(json.result.block.last_commit) ? json.result.block.last_commit.signatures : []).map(vote, vote.validator_address)"
              final: head
              head: {headers: {}, height: json.result.sync_info.latest_block_height, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
              state:
                headers: {}
                json: {id: 1, jsonrpc: "2.0", method: block_results, params: {height: "{string(height)}"}}
                optionalValue: "has(json.result.app_hash) && json.result.app_hash != null ? json.result.app_hash : ''"
                post: /
                value: "json.result.txs_results == null ? [] : json.result.txs_results.map(r, [r.code, r.data, r.gas_wanted, r.gas_used])"
              validator: {headers: {}, id: json.result.validator_info.address, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
            distribution: uniform
            keys: 100
            operations:
              send:
                headers: {}
                json: {id: 1, jsonrpc: "2.0", method: broadcast_tx_commit, params: {tx: "{(key + '=' + value).base64()}"}}
                ok: has(json.result) && json.result.check_tx.code == 0 && json.result.tx_result.code == 0
                post: /
                transaction: (key + '=' + value).base64()
            ports: {p2p: 26656, rpc: 26657}
            valueSize: 32
            wholeAnswers:
              mayDiffer:
                - txs_results.log
                - txs_results.info
                - txs_results.codespace
                - txs_results.events
                - begin_block_events
                - end_block_events
                - finalize_block_events
                - block_results.app_hash
              preset: cometbft
          phases: {cooldownMs: 2000, measureMs: 60000, warmupMs: 5000}
          pods: {namespace: orrery-cometbft, selector: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}
          recovery:
            limitMs: 844000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 120000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          state: {properties: [state, answers], waived: []}
          system: custom
          timeoutMs: 60000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cometbft driver}, name: run-sample, namespace: orrery-cometbft}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cometbft driver}, name: run-sample-token, namespace: orrery-cometbft}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cometbft driver}, namespace: orrery-cometbft}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cometbft, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cometbft driver}, name: run-sample, namespace: orrery-cometbft}
      spec:
        activeDeadlineSeconds: 1481
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload cometbft driver}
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
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 50m, memory: 512Mi}}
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
