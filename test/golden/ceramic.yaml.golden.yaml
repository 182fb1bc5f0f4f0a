experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: []
  name: ceramic
  network:
    bootstrap: {enabled: true, imagePullPolicy: IfNotPresent, method: ring, n: 1}
    cas: {batchLinger: 1, enabled: true, service: auto}
    debugMode: false
    devMode: false
    groups:
      - env: {}
        imagePullPolicy: IfNotPresent
        index: sqlite
        ipfs: {commands: [], env: {}, imagePullPolicy: IfNotPresent, kind: go, resources: {defaults: true}, storage: 1073741824}
        postgres: {resources: {defaults: true}, storage: 1073741824}
        resources: {defaults: true}
        storage: 1073741824
        weight: 1
    networkType: inmemory
    nodeSelectorTerms: []
    replicas: 3
    routing: mesh
    system: ceramic
  objectives:
    - {kind: ratio, metric: success_ratio, min: 0.99}
    - {kind: ratio, metric: persisted_ratio, min: 1}
    - {kind: ratio, metric: replicated_ratio, min: 1}
  observe: {goose: false, grafana: false, prometheus: false, replication: {deadline: 60000}, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 7
  workload:
    arrival: {thinkTime: 200, users: 3}
    operations: {create: 1, read: 2, update: 2}
    parameters: {authors: 6, did: author, documents: 1, model: shared, peers: spread, shapes: [small, large]}
    phases: {cooldown: 10000, measure: 30000, warmup: 5000}
    timeout: 30000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels:
          owner: simulation ceramic ceramic
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-ceramic
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation ceramic ceramic}, namespace: orrery-ceramic}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data:
        name: ceramic
        network.groups: ceramic-0
        network.groups.ceramic-0.index: sqlite
        network.groups.ceramic-0.ipfs.kind: go
        network.groups.ceramic-0.ipfs.storage: 1Gi
        network.groups.ceramic-0.ipfs.storageClass: standard
        network.groups.ceramic-0.storage: 1Gi
        network.groups.ceramic-0.storageClass: standard
        network.networkType: inmemory
        network.system: ceramic
        storageClass: standard
      metadata: {labels: {owner: simulation ceramic ceramic}, name: stored-data, namespace: orrery-ceramic}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:ceramic:CeramicNetwork::network: {}}
  - orrery:ceramic:CeramicNetwork$kubernetes:core/v1:Secret::network-admin:
      (secret): [stringData]
      metadata: {labels: {owner: network ceramic ceramic}, name: ceramic-admin, namespace: orrery-ceramic}
      stringData:
        admin-seed: a29c619d8eda1f542d255aef0e0a93ab0437491447ae4f1b6ec9185decf610d3
        private-key: a29c619d8eda1f542d255aef0e0a93ab0437491447ae4f1b6ec9185decf610d3
  - orrery:ceramic:CeramicNetwork$kubernetes:core/v1:ConfigMap::network-peers:
      data:
        peers.json: |
          [
            {
              "ceramic": {
                "peerId": "12D3KooWHQWFh8WikwqEaDaqvSowjZLddhudcjgFhBSW25rKxY3R",
                "ipfsRpcAddr": "http://ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local:5101",
                "ceramicAddr": "http://ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local:7007",
                "flightAddr": "http://ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local:5102",
                "p2pAddrs": [
                  "/dns4/ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local/tcp/4101/p2p/12D3KooWHQWFh8WikwqEaDaqvSowjZLddhudcjgFhBSW25rKxY3R"
                ],
                "pod": "ceramic-0-0",
                "did": "did:key:z6Mkfm1PmmQVv3xGAbAjkuBmJcr4hA1yda4QFYsPoC1dBNZL",
                "ipfsKey": "70c0b2b5dd9b42464fccc1d3224240b0ecf70883d6d0fa73ec31fe88573b17c0",
                "didKey": "13679309df0f92984076433b786e310d1905b6f4d69d6c24ffee13213a8fc4d7"
              }
            },
            {
              "ceramic": {
                "peerId": "12D3KooWRNPUYkbxyi9J4RUSuAeYyBHpqMJesgVLdjbQB2QDsqLg",
                "ipfsRpcAddr": "http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:5101",
                "ceramicAddr": "http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:7007",
                "flightAddr": "http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:5102",
                "p2pAddrs": [
                  "/dns4/ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local/tcp/4101/p2p/12D3KooWRNPUYkbxyi9J4RUSuAeYyBHpqMJesgVLdjbQB2QDsqLg"
                ],
                "pod": "ceramic-0-1",
                "did": "did:key:z6MkrJTzbbWyfu11ei8H3xix9TCPTmpwceoQSt4a5mT6FMVq",
                "ipfsKey": "e7135e193d72d21a7bd7832126221631bb79c9de38f62997ae1fc8d6acb4b765",
                "didKey": "b00b86a213acfb57bf82253012ee3d4a5cc4b17bfe5242ed28df8a4c59d37f18"
              }
            },
            {
              "ceramic": {
                "peerId": "12D3KooWSjwBUJfwVEpf9gLCQFsen3Z4oe21kuW3E5EXwFDiEVLS",
                "ipfsRpcAddr": "http://ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local:5101",
                "ceramicAddr": "http://ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local:7007",
                "flightAddr": "http://ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local:5102",
                "p2pAddrs": [
                  "/dns4/ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local/tcp/4101/p2p/12D3KooWSjwBUJfwVEpf9gLCQFsen3Z4oe21kuW3E5EXwFDiEVLS"
                ],
                "pod": "ceramic-0-2",
                "did": "did:key:z6Mkqc2YAWbaxa9FcfNvTbSJWp5iVLYYHArdPqKqmd5auDcS",
                "ipfsKey": "fb7419e17eca328b857d73f8f642e849c516ede439fafdb239cbc9d5ea70d9ef",
                "didKey": "a5af82ba89f77c76488d2c7d26e2a69dd2b1f72cf7160bfcbd37138cb5df5e67"
              }
            }
          ]
      metadata: {labels: {owner: network ceramic ceramic}, name: keramik-peers, namespace: orrery-ceramic}
  - orrery:ceramic:CeramicNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-budget:
      metadata: {labels: {owner: network ceramic ceramic}, name: ceramic, namespace: orrery-ceramic}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}
  - orrery:ceramic:CeramicNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network ceramic ceramic}, namespace: orrery-ceramic}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 4101, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}]
            ports: [{port: 4101, protocol: TCP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}}}
            ports: [{port: 7007, protocol: TCP}, {port: 5101, protocol: TCP}, {port: 9465, protocol: TCP}]
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: bootstrap}}}]
            ports: [{port: 5101, protocol: TCP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 7007, protocol: TCP}, {port: 5101, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}
        policyTypes: [Ingress, Egress]
  - orrery:ceramic:CeramicNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-bootstrap-traffic:
      metadata: {labels: {owner: network ceramic ceramic}, namespace: orrery-ceramic}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 5101, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: bootstrap}}
        policyTypes: [Ingress, Egress]
  - orrery:ceramic:CeramicNetwork$kubernetes:core/v1:Secret::network-ceramic-0-identity:
      (secret): [stringData]
      metadata: {labels: {orrery.dev/group: ceramic-0, owner: network ceramic ceramic}, name: ceramic-0-identity, namespace: orrery-ceramic}
      stringData: {group-key: 4d6d6bbd901d7a5feb68926ef3f617134d3988a331acc08015506cb92f7494a7}
  - orrery:ceramic:CeramicNetwork$kubernetes:core/v1:ConfigMap::network-ceramic-0-settings:
      data:
        daemon-config.json:
          anchor: {}
          http-api: {admin-dids: [did:key:z6MkoxjnHD41EendQJddT3jZ8wiH1x9tz61W18m2FsMJdooN], cors-allowed-origins: [.*], hostname: 0.0.0.0, port: 7007}
          indexing:
            allow-queries-before-historical-sync: true
            db: sqlite:///ceramic-data/ceramic.db
            disable-composedb: false
            enable-historical-sync: false
          ipfs: {host: http://127.0.0.1:5101, mode: remote}
          logger: {log-level: 2, log-to-files: false}
          metrics: {metrics-exporter-enabled: false, metrics-publisher-enabled: false, prometheus-exporter-enabled: true, prometheus-exporter-port: 9464}
          network: {name: inmemory, pubsub-topic: /ceramic/local-0}
          node: {}
          state-store: {local-directory: /ceramic-data/statestore, mode: fs}
        kubo-config.json:
          Addresses: {API: /ip4/0.0.0.0/tcp/5101, Announce: [], AppendAnnounce: [], Gateway: [], NoAnnounce: [], Swarm: [/ip4/0.0.0.0/tcp/4101]}
          AutoConf: {Enabled: false}
          AutoTLS: {Enabled: false}
          Bootstrap: []
          DNS: {Resolvers: {}}
          Datastore:
            Spec:
              mounts:
                - child: {path: blocks, shardFunc: /repo/flatfs/shard/v1/next-to-last/2, sync: true, type: flatfs}
                  mountpoint: /blocks
                  prefix: flatfs.datastore
                  type: measure
                - {child: {compression: none, path: datastore, type: levelds}, mountpoint: /, prefix: leveldb.datastore, type: measure}
              type: mount
            StorageMax: 10GB
          Discovery: {MDNS: {Enabled: false}}
          Ipns: {DelegatedPublishers: []}
          Plugins: {Plugins: {telemetry: {Disabled: true}}}
          Provide: {Enabled: false}
          Pubsub: {Enabled: true}
          Routing: {DelegatedRouters: [], Type: none}
          Swarm:
            DisableNatPortMap: true
            EnableHolePunching: false
            RelayClient: {Enabled: false}
            RelayService: {Enabled: false}
            ResourceMgr: {MaxFileDescriptors: 500000, MaxMemory: 400MB}
            Transports: {Multiplexers: {}, Network: {}, Security: {}}
      metadata: {labels: {orrery.dev/group: ceramic-0, owner: network ceramic ceramic}, name: ceramic-0-settings, namespace: orrery-ceramic}
  - orrery:ceramic:CeramicNetwork$kubernetes:core/v1:Service::network-ceramic-0-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: ceramic-0, owner: network ceramic ceramic}
        name: ceramic-0
        namespace: orrery-ceramic
      spec:
        clusterIP: None
        ports: [{name: api, port: 7007}, {name: ipfs, port: 5101}, {name: swarm-tcp, port: 4101}, {name: metrics, port: 9464}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic, orrery.dev/group: ceramic-0}
  - orrery:ceramic:CeramicNetwork$kubernetes:apps/v1:StatefulSet::network-ceramic-0:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: ceramic-0, owner: network ceramic ceramic}
        name: ceramic-0
        namespace: orrery-ceramic
      spec:
        podManagementPolicy: Parallel
        replicas: 3
        selector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic, orrery.dev/group: ceramic-0}}
        serviceName: ceramic-0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: 78674768901d}
            labels: {orrery.dev/group: ceramic-0, owner: network ceramic ceramic}
          spec:
            automountServiceAccountToken: false
            containers:
              - args: [daemon, --config, /config/daemon.config.json]
                env:
                  - {name: CAS_API_URL, value: ""}
                  - {name: CERAMIC_CORS_ALLOWED_ORIGINS, value: .*}
                  - {name: CERAMIC_IPFS_HOST, value: http://127.0.0.1:5101}
                  - {name: CERAMIC_LOG_LEVEL, value: "2"}
                  - {name: CERAMIC_NETWORK, value: inmemory}
                  - {name: CERAMIC_NETWORK_TOPIC, value: /ceramic/local-0}
                  - {name: CERAMIC_PUBSUB_QPS_LIMIT, value: "500"}
                  - {name: CERAMIC_SQLITE_PATH, value: /ceramic-data/ceramic.db}
                  - {name: CERAMIC_STATE_STORE_PATH, value: /ceramic-data/statestore}
                  - {name: ETH_RPC_URL, value: ""}
                  - {name: HOME, value: /tmp}
                  - {name: NODE_ENV, value: production}
                image: orrery.dev/ceramic:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {httpGet: {path: /api/v0/node/healthcheck?checkIpfs=false, port: api}, periodSeconds: 30, timeoutSeconds: 30}
                name: ceramic
                ports: [{containerPort: 7007, name: api}, {containerPort: 9464, name: metrics}]
                readinessProbe: {httpGet: {path: /api/v0/node/healthcheck, port: api}, periodSeconds: 2, timeoutSeconds: 5}
                resources: {limits: {cpu: 1000m, memory: 512Mi}, requests: {cpu: 200m, memory: 512Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                startupProbe: {failureThreshold: 150, httpGet: {path: /api/v0/node/healthcheck?checkIpfs=false, port: api}, periodSeconds: 2, timeoutSeconds: 5}
                volumeMounts:
                  - {mountPath: /config, name: config, readOnly: true}
                  - {mountPath: /ceramic-data, name: ceramic-data}
                  - {mountPath: /tmp, name: tmp}
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /ceramic-data, name: ceramic-data}, {mountPath: /tmp, name: tmp}, {mountPath: /data/ipfs, name: ipfs-data}]
            enableServiceLinks: false
            initContainers:
              - command: [/usr/local/bin/node, nodes/ceramic/prepare.ts]
                env:
                  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: CERAMIC_GROUP, value: ceramic-0}
                  - {name: CERAMIC_IPFS_KIND, value: go}
                  - {name: CERAMIC_PEERING, value: all}
                  - {name: BOOTSTRAP_METHOD, value: ring}
                  - {name: BOOTSTRAP_N, value: "1"}
                  - {name: BOOTSTRAP_SEED, value: "7"}
                image: orrery.dev/ceramic:0123456789ab
                imagePullPolicy: IfNotPresent
                name: prepare
                resources: {limits: {cpu: 1000m, memory: 256Mi}, requests: {cpu: 100m, memory: 256Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /config, name: config}
                  - {mountPath: /etc/orrery/group, name: settings, readOnly: true}
                  - {mountPath: /etc/orrery/peers, name: peers, readOnly: true}
                  - {mountPath: /run/orrery/identity, name: identity, readOnly: true}
                  - {mountPath: /data/ipfs, name: ipfs-data}
              - command: [ipfs, daemon, --init, --init-config=/config/kubo.json, --migrate, --enable-pubsub-experiment]
                env: [{name: HOME, value: /tmp}, {name: IPFS_PATH, value: /data/ipfs}, {name: IPFS_TELEMETRY, value: off}]
                image: orrery.dev/kubo:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {periodSeconds: 30, tcpSocket: {port: rpc}, timeoutSeconds: 30}
                name: ipfs
                ports: [{containerPort: 5101, name: rpc}, {containerPort: 4101, name: swarm}]
                resources: {limits: {cpu: 1000m, memory: 256Mi}, requests: {cpu: 100m, memory: 256Mi}}
                restartPolicy: Always
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                startupProbe: {failureThreshold: 120, periodSeconds: 1, tcpSocket: {port: rpc}, timeoutSeconds: 2}
                volumeMounts: [{mountPath: /config, name: config, readOnly: true}, {mountPath: /data/ipfs, name: ipfs-data}, {mountPath: /tmp, name: tmp}]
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic, orrery.dev/group: ceramic-0}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes:
              - {emptyDir: {medium: Memory, sizeLimit: 1Mi}, name: config}
              - {emptyDir: {sizeLimit: 64Mi}, name: tmp}
              - {configMap: {name: ceramic-0-settings}, name: settings}
              - {configMap: {name: keramik-peers}, name: peers}
              - {name: identity, secret: {defaultMode: 288, secretName: ceramic-0-identity}}
        volumeClaimTemplates:
          - metadata: {name: ceramic-data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
          - metadata: {name: ipfs-data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:ceramic:CeramicNetwork$kubernetes:batch/v1:Job::network-bootstrap:
      metadata:
        annotations: {pulumi.com/replaceUnready: "true"}
        labels: {owner: network ceramic bootstrap}
        name: bootstrap-c1abc3f6
        namespace: orrery-ceramic
      spec:
        activeDeadlineSeconds: 300
        backoffLimit: 4
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network ceramic bootstrap}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [/usr/local/bin/node, nodes/ceramic/bootstrap.ts]
                env:
                  - {name: BOOTSTRAP_METHOD, value: ring}
                  - {name: BOOTSTRAP_N, value: "1"}
                  - {name: BOOTSTRAP_SEED, value: "7"}
                  - {name: BOOTSTRAP_PEERS_PATH, value: /keramik-peers/peers.json}
                image: orrery.dev/ceramic:0123456789ab
                imagePullPolicy: IfNotPresent
                name: bootstrap
                resources: {limits: {cpu: 1000m, memory: 128Mi}, requests: {cpu: 50m, memory: 128Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /keramik-peers, name: peers, readOnly: true}]
            enableServiceLinks: false
            restartPolicy: Never
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            volumes: [{configMap: {name: keramik-peers}, name: peers}]
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor, namespace: orrery-ceramic}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor, namespace: orrery-ceramic}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor, namespace: orrery-ceramic}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor, namespace: orrery-ceramic}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-ceramic}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor-results, namespace: orrery-ceramic}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor ceramic conductor}
        name: conductor
        namespace: orrery-ceramic
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor ceramic conductor}, namespace: orrery-ceramic}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor ceramic conductor}, namespace: orrery-ceramic}
      spec:
        egress:
          - ports: [{port: 7007, protocol: TCP}, {port: 5101, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor ceramic conductor}, name: conductor, namespace: orrery-ceramic}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor ceramic conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-ceramic}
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
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 453000
          arrival: {kind: closed, thinkTimeMs: 200, users: 3}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          conductorUrl: http://conductor.orrery-ceramic.svc.cluster.local:8070
          endpoints:
            - attributes:
                did: did:key:z6Mkfm1PmmQVv3xGAbAjkuBmJcr4hA1yda4QFYsPoC1dBNZL
                ipfs: http://ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local:5101
                ipfsKind: go
                network: inmemory
                peerId: 12D3KooWHQWFh8WikwqEaDaqvSowjZLddhudcjgFhBSW25rKxY3R
              group: ceramic-0
              ordinal: 0
              pod: ceramic-0-0
              url: http://ceramic-0-0.ceramic-0.orrery-ceramic.svc.cluster.local:7007
            - attributes:
                did: did:key:z6MkrJTzbbWyfu11ei8H3xix9TCPTmpwceoQSt4a5mT6FMVq
                ipfs: http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:5101
                ipfsKind: go
                network: inmemory
                peerId: 12D3KooWRNPUYkbxyi9J4RUSuAeYyBHpqMJesgVLdjbQB2QDsqLg
              group: ceramic-0
              ordinal: 1
              pod: ceramic-0-1
              url: http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:7007
            - attributes:
                did: did:key:z6Mkqc2YAWbaxa9FcfNvTbSJWp5iVLYYHArdPqKqmd5auDcS
                ipfs: http://ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local:5101
                ipfsKind: go
                network: inmemory
                peerId: 12D3KooWSjwBUJfwVEpf9gLCQFsen3Z4oe21kuW3E5EXwFDiEVLS
              group: ceramic-0
              ordinal: 2
              pod: ceramic-0-2
              url: http://ceramic-0-2.ceramic-0.orrery-ceramic.svc.cluster.local:7007
          experiment: ceramic
          faults: []
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {create: 1, read: 2, update: 2}
          parameters: {authors: 6, did: author, documents: 1, model: shared, peers: spread, shapes: [small, large]}
          phases: {cooldownMs: 10000, measureMs: 30000, warmupMs: 5000}
          pods: {namespace: orrery-ceramic, selector: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}
          recovery:
            limitMs: 333000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 30000
            unreadyMs: 60000
            waived: []
          replication: {deadlineMs: 60000}
          run: sample
          schema: orrery/run/v1
          seed: 7
          system: ceramic
          timeoutMs: 30000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload ceramic driver}, name: run-sample, namespace: orrery-ceramic}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload ceramic driver}, name: run-sample-token, namespace: orrery-ceramic}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload ceramic driver}, namespace: orrery-ceramic}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 7007, protocol: TCP}, {port: 5101, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: ceramic}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: ceramic, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload ceramic driver}, name: run-sample, namespace: orrery-ceramic}
      spec:
        activeDeadlineSeconds: 808
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload ceramic driver}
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
                image: orrery.dev/driver:0123456789ab
                imagePullPolicy: IfNotPresent
                name: driver
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 50m, memory: 512Mi}}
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
              - {name: credentials, secret: {defaultMode: 288, secretName: ceramic-admin}}
