experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: [{at: 5000, for: 6000, kind: partition, links: {isolate: {ordinals: [2]}}}]
  name: litecoin
  network:
    chain:
      block: {call: block, hash: json.hash, headers: {}, height: json.height, parent: json.previousblockhash, transactions: json.tx}
      final: {depth: 6}
      head: {get: /rest/chaininfo.json, headers: {}, height: json.blocks}
      quorum: any
    command: [sh, /node.sh]
    connector: |
      import type { CustomConnector } from "orrery";

      const heightOutOfRange = -8;
      /** The test address whose key hash is zero. */
      const merchant = "mfWxJ45yp2SFn7UciZyNpvDKrzbhyfKrY8";

      /** Calls the JSON-RPC interface of Litecoin Core. Each member pays from the wallet with its own name. */
      export const connect: CustomConnector["connect"] = ({ host, port, ordinal }) => {
        const rpc = async (method: string, params: object, signal: AbortSignal, wallet = ordinal): Promise<unknown> => {
          const url = `http://${host}:${port}/wallet/member-${wallet}`;
          const headers = { authorization: `Basic ${btoa("test:test")}` };
          const response = await fetch(url, { method: "POST", headers, body: JSON.stringify({ method, params }), signal });
          const { result, error } = (await response.json()) as { result: unknown; error?: { code: number; message: string } };
          if (method === "getblockhash" && error?.code === heightOutOfRange) return null;
          if (error) throw new Error(error.message);
          return result;
        };
        return {
          block: async ({ height, signal }) => {
            const blockhash = await rpc("getblockhash", { height }, signal);
            return blockhash === null ? null : await rpc("getblock", { blockhash }, signal);
          },
          pay: ({ signal }) => rpc("sendtoaddress", { address: merchant, amount: 0.01 }, signal),
          /** Sends all coins of member 2 back to their owner. This conflicts with every payment that this member has not seen. */
          doubleSpend: async ({ signal }) => {
            const address = await rpc("getnewaddress", {}, signal, 2);
            const amount = await rpc("getbalance", {}, signal, 2);
            return await rpc("sendtoaddress", { address, amount, subtractfeefromamount: true }, signal, 2);
          },
        };
      };
    cpu: 0.15
    cpuLimit: 0.5
    env: {ORDINAL: "{ordinal}", PEERS: "{members.filter(m, m.ordinal != ordinal).map(m, '-connect=' + m.host).join(' ')}"}
    files:
      /litecoin.conf: |
        regtest=1
        # Nodes connect only to the peers that -connect names: no DNS seeds, address discovery, UPnP or Tor.
        dnsseed=0
        discover=0
        upnp=0
        listenonion=0
        # The password is public. Only Orrery and the other members can reach these ports.
        rpcuser=test
        rpcpassword=test
        rest=1
        dbcache=16
        keypool=100

        [regtest]
        rpcbind=0.0.0.0
        rpcallowip=0.0.0.0/0
        # MWEB would activate at height 432, and no block can be mined there without an MWEB transaction.
        vbparams=mweb:-2:0
      /node.sh: |
        #!/bin/sh
        # Runs a node and its miner. Regtest blocks need almost no work, so a pause stands for the hash rate:
        # member 0 finds a block every 2 s, member 1 every 3 s, and member 2 every 4 s. The rewards go to no wallet.
        while sleep $((ORDINAL + 2)); do
          litecoin-cli -conf=/litecoin.conf -datadir=/data generatetodescriptor 1 'raw(51)' >/dev/null
        done &
        # Debian's /usr/bin/litecoind is a wrapper that needs Perl and a home directory.
        exec /usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -listen $PEERS
      /setup.sh: |
        #!/bin/sh
        # Mines the first blocks offline, and creates a wallet with 20 coins for each member. Every member gets all wallets.
        set -eu
        cli() { litecoin-cli -conf=/litecoin.conf -datadir=/data "$@"; }
        ordinals=$(seq 0 $(($(echo "$ORRERY_MEMBERS" | wc -w) - 1)))

        /usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -connect=0 -printtoconsole=0 &
        until cli getblockcount >/dev/null 2>&1; do
          kill -0 $! # fails if the node has exited
          sleep 1
        done
        for ordinal in $ordinals; do
          cli -named createwallet wallet_name="member-$ordinal" load_on_startup=true
          cli -rpcwallet="member-$ordinal" -generate 20 >/dev/null
        done
        cli generatetodescriptor 100 'raw(51)' >/dev/null # a mining reward can be spent after 100 blocks
        cli stop
        wait $!

        for ordinal in $ordinals; do cp -R /data/regtest "/setup/$ordinal/"; done
    groups: {}
    image: {packages: [litecoind]}
    memory: 268435456
    nodeSelectorTerms: []
    operations: {pay: {call: pay, headers: {}, transaction: body}}
    ports: {p2p: 19444, rpc: 19443}
    readOnlyRootFilesystem: true
    ready: {get: /rest/chaininfo.json}
    replicas: 3
    setup: {command: [sh, /setup.sh], copyTo: /data}
    system: custom
    volume: {path: /data, storage: 1073741824}
  objectives: [{kind: count, max: 0, metric: lost_transactions}, {kind: count, max: 6, metric: reorg_depth}]
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 3}
    operations: {pay: 1}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 35000, warmup: 5000}
    timeout: 5000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels:
          owner: simulation litecoin litecoin
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-litecoin
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation litecoin litecoin}, namespace: orrery-litecoin}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: litecoin, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation litecoin litecoin}, name: stored-data, namespace: orrery-litecoin}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network litecoin custom}, namespace: orrery-litecoin}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 19443, protocol: TCP}, {port: 19444, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 19443, protocol: TCP}, {port: 19444, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-member-files:
      data:
        file-0: |
          regtest=1
          # Nodes connect only to the peers that -connect names: no DNS seeds, address discovery, UPnP or Tor.
          dnsseed=0
          discover=0
          upnp=0
          listenonion=0
          # The password is public. Only Orrery and the other members can reach these ports.
          rpcuser=test
          rpcpassword=test
          rest=1
          dbcache=16
          keypool=100

          [regtest]
          rpcbind=0.0.0.0
          rpcallowip=0.0.0.0/0
          # MWEB would activate at height 432, and no block can be mined there without an MWEB transaction.
          vbparams=mweb:-2:0
        file-1: |
          #!/bin/sh
          # Mines the first blocks offline, and creates a wallet with 20 coins for each member. Every member gets all wallets.
          set -eu
          cli() { litecoin-cli -conf=/litecoin.conf -datadir=/data "$@"; }
          ordinals=$(seq 0 $(($(echo "$ORRERY_MEMBERS" | wc -w) - 1)))

          /usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -connect=0 -printtoconsole=0 &
          until cli getblockcount >/dev/null 2>&1; do
            kill -0 $! # fails if the node has exited
            sleep 1
          done
          for ordinal in $ordinals; do
            cli -named createwallet wallet_name="member-$ordinal" load_on_startup=true
            cli -rpcwallet="member-$ordinal" -generate 20 >/dev/null
          done
          cli generatetodescriptor 100 'raw(51)' >/dev/null # a mining reward can be spent after 100 blocks
          cli stop
          wait $!

          for ordinal in $ordinals; do cp -R /data/regtest "/setup/$ordinal/"; done
        file-2: |
          #!/bin/sh
          # Runs a node and its miner. Regtest blocks need almost no work, so a pause stands for the hash rate:
          # member 0 finds a block every 2 s, member 1 every 3 s, and member 2 every 4 s. The rewards go to no wallet.
          while sleep $((ORDINAL + 2)); do
            litecoin-cli -conf=/litecoin.conf -datadir=/data generatetodescriptor 1 'raw(51)' >/dev/null
          done &
          # Debian's /usr/bin/litecoind is a wrapper that needs Perl and a home directory.
          exec /usr/lib/litecoin/litecoind -conf=/litecoin.conf -datadir=/data -listen $PEERS
      metadata: {labels: {orrery.dev/group: member, owner: network litecoin custom}, name: member-files, namespace: orrery-litecoin}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account: {automountServiceAccountToken: false, metadata: {labels: {owner: setup litecoin setup}, name: setup, namespace: orrery-litecoin}}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup litecoin setup}, name: setup, namespace: orrery-litecoin}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup litecoin setup}, name: setup, namespace: orrery-litecoin}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-litecoin}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup litecoin setup}, namespace: orrery-litecoin}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata: {annotations: {pulumi.com/replaceUnready: "true"}, labels: {owner: setup litecoin setup}, name: setup, namespace: orrery-litecoin}
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup litecoin setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-litecoin","members":3,"inputs":"{\"network.files./litecoin.conf\":\"sha256:f8ae07cde1672c42\",\"network.files./setup.sh\":\"sha256:5d3d1f5c24f86745\",\"network.replicas\":\"3\",\"network.setup.command\":\"sha256:d7fb9666d3fad0ce\"}"}'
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
                    value: member-0.member.orrery-litecoin.svc.cluster.local member-1.member.orrery-litecoin.svc.cluster.local member-2.member.orrery-litecoin.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 1 1 1}
                image: orrery.dev/packages__litecoind:0123456789ab
                imagePullPolicy: IfNotPresent
                name: setup
                resources: {limits: {cpu: "1", memory: 256Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts:
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /data, name: data}
                  - {mountPath: /litecoin.conf, name: files, readOnly: true, subPath: file-0}
                  - {mountPath: /setup.sh, name: files, readOnly: true, subPath: file-1}
                  - {mountPath: /node.sh, name: files, readOnly: true, subPath: file-2}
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
              - configMap:
                  items: [{key: file-0, path: file-0}, {key: file-1, mode: 365, path: file-1}, {key: file-2, mode: 365, path: file-2}]
                  name: member-files
                name: files
              - {emptyDir: {}, name: data}
              - {emptyDir: {}, name: setup}
              - name: token
                projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {items: [{key: ca.crt, path: ca.crt}], name: kube-root-ca.crt}}]}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-setup-record:
      data:
        stored-setup: '{"network.files./litecoin.conf":"sha256:f8ae07cde1672c42","network.files./setup.sh":"sha256:5d3d1f5c24f86745","network.replicas":"3","network.setup.command":"sha256:d7fb9666d3fad0ce"}'
      metadata: {labels: {owner: setup litecoin setup}, name: stored-setup, namespace: orrery-litecoin}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network litecoin custom}
        name: member
        namespace: orrery-litecoin
      spec:
        clusterIP: None
        ports: [{name: rpc, port: 19443}, {name: p2p, port: 19444}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network litecoin custom}
        name: member
        namespace: orrery-litecoin
      spec:
        podManagementPolicy: Parallel
        replicas: 3
        selector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: b1de713f8b90}
            labels: {orrery.dev/group: member, owner: network litecoin custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command:
                  - sh
                  - -c
                  - |-
                    case $$ORRERY_ORDINAL in
                    0) export PEERS='-connect=member-1.member.orrery-litecoin.svc.cluster.local -connect=member-2.member.orrery-litecoin.svc.cluster.local'; ;;
                    1) export PEERS='-connect=member-0.member.orrery-litecoin.svc.cluster.local -connect=member-2.member.orrery-litecoin.svc.cluster.local'; ;;
                    2) export PEERS='-connect=member-0.member.orrery-litecoin.svc.cluster.local -connect=member-1.member.orrery-litecoin.svc.cluster.local'; ;;
                    *) echo "the experiment does not have this pod" >&2; exit 1;;
                    esac
                    exec 'sh' '/node.sh'
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-litecoin.svc.cluster.local}
                  - {name: ORDINAL, value: $(ORRERY_ORDINAL)}
                image: orrery.dev/packages__litecoind:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 19443, name: rpc}, {containerPort: 19444, name: p2p}]
                readinessProbe: {httpGet: {path: /rest/chaininfo.json, port: 19443}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 500m, memory: 256Mi}, requests: {cpu: 150m, memory: 256Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /data, name: data}
                  - {mountPath: /litecoin.conf, name: files, readOnly: true, subPath: file-0}
                  - {mountPath: /setup.sh, name: files, readOnly: true, subPath: file-1}
                  - {mountPath: /node.sh, name: files, readOnly: true, subPath: file-2}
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
                  - '{"services":{"member.orrery-litecoin.svc.cluster.local":3},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)","copyTo":"/data"}}'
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom, orrery.dev/group: member}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes:
              - {emptyDir: {}, name: tmp}
              - configMap:
                  items: [{key: file-0, path: file-0}, {key: file-1, mode: 365, path: file-1}, {key: file-2, mode: 365, path: file-2}]
                  name: member-files
                name: files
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
      metadata: {labels: {orrery.dev/group: member, owner: network litecoin custom}, name: member, namespace: orrery-litecoin}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started: {data: {started: ""}, metadata: {labels: {owner: network litecoin custom}, name: members-started, namespace: orrery-litecoin}}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor, namespace: orrery-litecoin}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor, namespace: orrery-litecoin}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor, namespace: orrery-litecoin}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor, namespace: orrery-litecoin}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-litecoin}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor-results, namespace: orrery-litecoin}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor litecoin conductor}
        name: conductor
        namespace: orrery-litecoin
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor litecoin conductor}, namespace: orrery-litecoin}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor litecoin conductor}, namespace: orrery-litecoin}
      spec:
        egress:
          - ports: [{port: 19443, protocol: TCP}, {port: 19444, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor litecoin conductor}, name: conductor, namespace: orrery-litecoin}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor litecoin conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-litecoin}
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
                  - {mountPath: /setup, name: setup, readOnly: true}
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
  - {orrery:components:Simulation$orrery:workload:LinkAgents::link-agents: {}}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Namespace::link-agents-namespace:
      metadata:
        labels:
          app.kubernetes.io/instance: litecoin
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-litecoin-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}, namespace: orrery-litecoin-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent litecoin fault-agent}, name: fault-agent, namespace: orrery-litecoin-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent litecoin fault-agent}
        name: fault-agent
        namespace: orrery-litecoin-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent litecoin fault-agent}, namespace: orrery-litecoin-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-litecoin}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent litecoin fault-agent}
        name: fault-agent
        namespace: orrery-litecoin-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent litecoin fault-agent}}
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
      metadata: {labels: {owner: conductor litecoin conductor}, namespace: orrery-litecoin}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-litecoin-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: fault-agent}, namespace: orrery-litecoin}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 823000
          arrival: {kind: open, process: uniform, ratePerSecond: 3}
          capture: {items: [], limitBytes: 8388608, timeoutMs: 5000}
          chain: {depth: 6, needsAllTransactions: true, operations: [pay], settleMs: 60000, weights: [1, 1, 1]}
          conductorUrl: http://conductor.orrery-litecoin.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-litecoin.svc.cluster.local:19443}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-litecoin.svc.cluster.local:19443}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-litecoin.svc.cluster.local:19443}
          experiment: litecoin
          faults:
            - atMs: 5000
              forMs: 6000
              index: 0
              kind: partition
              links: {isolate: {ordinals: [2]}}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-litecoin-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {pay: 1}
          parameters:
            chain:
              block: {call: block, hash: json.hash, headers: {}, height: json.height, parent: json.previousblockhash, transactions: json.tx}
              final: {depth: 6}
              head: {get: /rest/chaininfo.json, headers: {}, height: json.blocks}
            connector: |
              import type { CustomConnector } from "orrery";

              const heightOutOfRange = -8;
              /** The test address whose key hash is zero. */
              const merchant = "mfWxJ45yp2SFn7UciZyNpvDKrzbhyfKrY8";

              /** Calls the JSON-RPC interface of Litecoin Core. Each member pays from the wallet with its own name. */
              export const connect: CustomConnector["connect"] = ({ host, port, ordinal }) => {
                const rpc = async (method: string, params: object, signal: AbortSignal, wallet = ordinal): Promise<unknown> => {
                  const url = `http://${host}:${port}/wallet/member-${wallet}`;
                  const headers = { authorization: `Basic ${btoa("test:test")}` };
                  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify({ method, params }), signal });
                  const { result, error } = (await response.json()) as { result: unknown; error?: { code: number; message: string } };
                  if (method === "getblockhash" && error?.code === heightOutOfRange) return null;
                  if (error) throw new Error(error.message);
                  return result;
                };
                return {
                  block: async ({ height, signal }) => {
                    const blockhash = await rpc("getblockhash", { height }, signal);
                    return blockhash === null ? null : await rpc("getblock", { blockhash }, signal);
                  },
                  pay: ({ signal }) => rpc("sendtoaddress", { address: merchant, amount: 0.01 }, signal),
                  /** Sends all coins of member 2 back to their owner. This conflicts with every payment that this member has not seen. */
                  doubleSpend: async ({ signal }) => {
                    const address = await rpc("getnewaddress", {}, signal, 2);
                    const amount = await rpc("getbalance", {}, signal, 2);
                    return await rpc("sendtoaddress", { address, amount, subtractfeefromamount: true }, signal, 2);
                  },
                };
              };
            distribution: uniform
            keys: 100
            operations: {pay: {call: pay, headers: {}, transaction: body}}
            ports: {p2p: 19444, rpc: 19443}
            ready: {get: /rest/chaininfo.json}
            valueSize: 32
          phases: {cooldownMs: 2000, measureMs: 35000, warmupMs: 5000}
          pods: {namespace: orrery-litecoin, selector: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}
          recovery:
            limitMs: 738000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 65000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          system: custom
          timeoutMs: 5000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload litecoin driver}, name: run-sample, namespace: orrery-litecoin}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload litecoin driver}, name: run-sample-token, namespace: orrery-litecoin}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload litecoin driver}, namespace: orrery-litecoin}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 19443, protocol: TCP}, {port: 19444, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: litecoin, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload litecoin driver}, name: run-sample, namespace: orrery-litecoin}
      spec:
        activeDeadlineSeconds: 1150
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload litecoin driver}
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
                resources: {limits: {cpu: 2000m, memory: 512Mi}, requests: {cpu: 40m, memory: 512Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /etc/orrery, name: spec, readOnly: true}
                  - {mountPath: /run/orrery/token, name: token, readOnly: true}
                  - {mountPath: /tmp, name: tmp}
                  - {mountPath: /setup, name: setup, readOnly: true}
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
