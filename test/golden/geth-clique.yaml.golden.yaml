experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: [{at: 15000, for: 10000, kind: partition, links: {between: [{ordinals: [0, 2]}, {ordinals: [1, 3, 4]}]}}]
  name: geth-clique
  network:
    chain:
      block:
        hash: json.result.hash
        headers: {}
        height: json.result.number
        json: {id: 1, jsonrpc: "2.0", method: eth_getBlockByNumber, params: ["{height.hex()}", false]}
        parent: json.result.parentHash
        post: /
        transactions: json.result.transactions
      evm: {accounts: 64, validator: {headers: {}, id: json.result, json: {id: 1, jsonrpc: "2.0", method: eth_coinbase, params: []}, post: /}}
      final: {depth: 6}
      head: {headers: {}, height: json.result, json: {id: 1, jsonrpc: "2.0", method: eth_blockNumber, params: []}, post: /}
      preset: evm
      validator: {headers: {}, id: json.result, json: {id: 1, jsonrpc: "2.0", method: eth_coinbase, params: []}, post: /}
    command:
      - sh
      - -c
      - geth --cache 64 init --datadir /data /setup/shared/genesis.json && exec geth --datadir /data --networkid 1337 --syncmode full --gcmode archive --cache 64 --ipcdisable --config /setup/shared/peers.toml --nodekey /setup/member/nodekey --nodiscover --nat none --http --http.addr 0.0.0.0 --http.vhosts '*' --http.api eth,txpool,admin --rpc.txfeecap 0 --keystore /setup/member/keystore --unlock 0 --password /dev/null --allow-insecure-unlock --mine --miner.gaslimit $GAS_LIMIT --miner.etherbase $(cat /setup/member/signer)
    cpu: 0.15
    env: {GAS_LIMIT: "30000000"}
    files:
      /setup.sh: |
        #!/bin/sh
        # Writes the genesis and the list of peers to /setup/shared, and a new signer key and node key to /setup/<ordinal>.
        # A twin gets only a node key; `twins.share: [keystore, signer]` adds the signer of its member.
        set -eu
        geth() { command geth --verbosity 1 --cache 16 "$@"; }
        address() { grep -o '"address":"[0-9a-f]*' "$1"/keystore/* | cut -d '"' -f 4; }
        balances=$(printf ',"%s": {"balance": "1000000000000000000000000"}' $ORRERY_ACCOUNTS)

        mkdir /tmp/signers
        for host in $ORRERY_MEMBERS; do
          geth account new --datadir /tmp/new --lightkdf --password /dev/null
          mv /tmp/new "/tmp/signers/$(address /tmp/new)"
        done

        # Signers take turns in the order of their addresses, and members get the keys in that order.
        set -- $(ls /tmp/signers)
        cat >/setup/shared/genesis.json <<END
        {
          "config": {
            "chainId": 1337, "clique": {"period": 2, "epoch": 30000},
            "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "byzantiumBlock": 0,
            "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0
          },
          "difficulty": "1", "gasLimit": "$GAS_LIMIT", "alloc": {${balances#,}},
          "extraData": "0x$(printf %064d 0)$(printf %s "$@")$(printf %0130d 0)"
        }
        END

        geth init --datadir /tmp/chain /setup/shared/genesis.json
        ordinal=0
        for signer; do
          cp -R "/tmp/signers/$signer/keystore" /setup/$ordinal/
          echo "0x$signer" >/setup/$ordinal/signer
          ordinal=$((ordinal + 1))
        done
        ordinal=0 peers=
        for host in $ORRERY_MEMBERS $ORRERY_TWINS; do
          # A start without peers creates a node key and prints its public key.
          enode=$(geth --datadir /tmp/chain --networkid 1337 --nodiscover --nat none --maxpeers 0 --port 0 --ipcdisable \
            --exec admin.nodeInfo.enode console)
          mv /tmp/chain/geth/nodekey /setup/$ordinal/
          peers="$peers,${enode%@*}@$host:30303\""
          ordinal=$((ordinal + 1))
        done
        printf '[Node.P2P]\nStaticNodes = [%s]\n' "${peers#,}" >/setup/shared/peers.toml
    groups: {}
    image: {go: github.com/ethereum/go-ethereum/cmd/geth@v1.13.15, pull: ethereum/client-go:v1.13.15}
    memory: 402653184
    nodeSelectorTerms: []
    operations: {}
    ports: {p2p: 30303, rpc: 8545}
    readOnlyRootFilesystem: true
    replicas: 5
    setup: {command: [sh, /setup.sh]}
    system: custom
    volume: {path: /data, storage: 1073741824}
  objectives: [{kind: count, max: 0, metric: lost_transactions}, {kind: count, max: 4, metric: reorg_depth}]
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 20}
    operations: {call: 1, token_transfer: 1, transfer: 8}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 45000, warmup: 10000}
    timeout: 30000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels:
          owner: simulation geth-clique geth-clique
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-geth-clique
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation geth-clique geth-clique}, namespace: orrery-geth-clique}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: geth-clique, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation geth-clique geth-clique}, name: stored-data, namespace: orrery-geth-clique}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Secret::network-credentials:
      (secret): [stringData]
      metadata: {labels: {owner: network geth-clique custom}, name: evm-credentials, namespace: orrery-geth-clique}
      stringData: {accounts: "64", accounts-key: e86c5ba51fad9ba5d063b39abd7c20f96991ccb07b776b87d219332e15fd17bb}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-accounts:
      data:
        ORRERY_ACCOUNTS: 0x7441F0850e69BFd4FfA5fF1dde7B397b4B66531E 0x566A30D757605Bf3Bc15421789528e3509413bBF 0x73719434E9a6B3F5bF3d79E8b0e5b90499223bA5 0xB679C2d745Af7adE996D19fD0826B32208A0F4f1 0x71ABFae0122c3CE9C2c010D29c880E00D6078e11 0x831C38B108715508B11EF75258fC5c6F56E8395d 0xF9545887551145828821c67b5D921503832F28d6 0x11940E29765f43406e5D8fF8f86122D3CD970520 0x9a5BD66E746B8503E9A34096ce515dF4E2589945 0x7e7c603Dc8976Cf473d5571A2382759bFB68DD82 0x7AABAE821126dcC28991D07958CCb8841573B1EE 0xA29E866890E966833AA485f2DA9848BCb97426aB 0x7DC8619D591ec85078b26F86C63B3106307222A4 0x2D5d69bc2c8484FffFb68F28a3FC73df2f8C3a60 0x202532c6ce056dAfB6039f84ac183fad3f62b0e5 0x0ab1b69421689232C663C6e5c277f49F680B764c 0x4d731b78BF4BA66fA988D32d280d228a04c303A6 0x51563CBa53f73D5410619C514d1664520Fd21585 0x1068D67A92b5cF795Ff12b48e9e8E43f5a428a6C 0xf1ee84a9072c04e6055d8bAF31803aB565f6BD32 0xDc0e2A3a93DCfC24acDd43fD88aDb7D11f77d641 0x6Cd0A9aCa95f3051a7F4BcAFa318179A837c53EB 0xeaC6fb1D41cd06947138353133659991781627c9 0x212f3F9108233013528Df9030Dc80eA12c35C758 0x02233c12629e1284604ce6252d1B40E3d0c546FC 0xaF89d5b5B3AEBC18B38861E9a269e90F91191df5 0x958b32e74A7E1370A81d3a3B72B60bE1a48F4eB7 0xD71Ff164C16E7824374AcDd93e3aC8ecc71F3444 0x1aCE15b09933c9Ea8E6A4767e65F10160ca57E24 0x1A400124E65ADd8FB710BB9FeBD3F905C7c76d6d 0xA176a26E3ca647a3adb8e82326f7987eDa98E082 0x73273ef47a41Ba7cc88B67ca46A1e2826f8E6079 0x07635749D23640916894845d6BA16c95B5726459 0x5D620e1E2788b93E3faa20f348D060Ca382bD9E5 0x70Ba084bDE2927f4d559e6c38483e113bE9359E6 0xDd9b424dDd1eB686E7baddfD2714015Ea737a955 0x4287565e76CdBa4050fb7FFe3EFA0b46A98197A5 0xEDb9134993370b043a539A121b1251C5D579F30F 0x96b64c3309d2241C59CB9Ca752cb6742A5746f11 0xB33f8302860102191e94ADAC5575828E34475E2c 0xB56B710BfE5F62E9D3C2DF4776EA77Fd549e20C6 0x5Bb9F27cda7B6a53a4f933867F38f01626a7278A 0x4dD909027A686A4894f62d60D6AC5447dB9beEFb 0xee35684f7433480a639608Bc5192081cb2F973f4 0xb6b230102bb7E7c046632BCf72675F058A50Af16 0x89564E766036d3d95635b565277aB4e6c814C90B 0xacD2e696d04bBc8CC475C947D09BD5fF5cF5BbA4 0xeD0A75FbA95C2220Bf694E3d080Da2584e0d125E 0xc168F38eCD76D337e7923ac8db760223c4858512 0x20FED1d7380F079722F13258958139B749c683B9 0xe0368BB3eA0D507104b5A59f8b413d59D532c452 0x82EDC644796b968F04C7B589Ec2335C1a88f3Ad3 0x73aA52713236A42aeDFf9885e46c22101EEDFeAC 0xfEFCA6EFe5B0c5bc8FB65994D4D392B7a4101F15 0x9a26e1557F8b64Ff769f2A4C034643C100965E90 0xdbd2398fC7141b5b5311670f817A69D5A9FA0B58 0x108ec37C40Ff3D52ef34C0469FF3Bc17Ca7B29e9 0x897eEdA42653C590D0725edB0B0Cb3883e2CEA8C 0x2687f80Eec7cbC075Dc865B63B379b8105655374 0x3d9cCEAF5567870A6b23f08648e95751D20B11Cc 0x247d325d19B70aD61aABd88f05BB312ab87C9c7D 0x783aF3c426c55b51E7ed8c28BdB3271Fe9eDe015 0x37d88d3C85ee1380FCFb660ab3b115b7F36055E5 0xE22Aa4475f0245B6393882B67a123521949a6301 0x487cd7F0501D1434db1c7262ABEe10A4468eb14C
      metadata: {labels: {owner: network geth-clique custom}, name: evm-accounts, namespace: orrery-geth-clique}
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network geth-clique custom}, namespace: orrery-geth-clique}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8545, protocol: TCP}, {port: 30303, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8545, protocol: TCP}, {port: 30303, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-member-files:
      data:
        file-0: |
          #!/bin/sh
          # Writes the genesis and the list of peers to /setup/shared, and a new signer key and node key to /setup/<ordinal>.
          # A twin gets only a node key; `twins.share: [keystore, signer]` adds the signer of its member.
          set -eu
          geth() { command geth --verbosity 1 --cache 16 "$@"; }
          address() { grep -o '"address":"[0-9a-f]*' "$1"/keystore/* | cut -d '"' -f 4; }
          balances=$(printf ',"%s": {"balance": "1000000000000000000000000"}' $ORRERY_ACCOUNTS)

          mkdir /tmp/signers
          for host in $ORRERY_MEMBERS; do
            geth account new --datadir /tmp/new --lightkdf --password /dev/null
            mv /tmp/new "/tmp/signers/$(address /tmp/new)"
          done

          # Signers take turns in the order of their addresses, and members get the keys in that order.
          set -- $(ls /tmp/signers)
          cat >/setup/shared/genesis.json <<END
          {
            "config": {
              "chainId": 1337, "clique": {"period": 2, "epoch": 30000},
              "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "byzantiumBlock": 0,
              "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0
            },
            "difficulty": "1", "gasLimit": "$GAS_LIMIT", "alloc": {${balances#,}},
            "extraData": "0x$(printf %064d 0)$(printf %s "$@")$(printf %0130d 0)"
          }
          END

          geth init --datadir /tmp/chain /setup/shared/genesis.json
          ordinal=0
          for signer; do
            cp -R "/tmp/signers/$signer/keystore" /setup/$ordinal/
            echo "0x$signer" >/setup/$ordinal/signer
            ordinal=$((ordinal + 1))
          done
          ordinal=0 peers=
          for host in $ORRERY_MEMBERS $ORRERY_TWINS; do
            # A start without peers creates a node key and prints its public key.
            enode=$(geth --datadir /tmp/chain --networkid 1337 --nodiscover --nat none --maxpeers 0 --port 0 --ipcdisable \
              --exec admin.nodeInfo.enode console)
            mv /tmp/chain/geth/nodekey /setup/$ordinal/
            peers="$peers,${enode%@*}@$host:30303\""
            ordinal=$((ordinal + 1))
          done
          printf '[Node.P2P]\nStaticNodes = [%s]\n' "${peers#,}" >/setup/shared/peers.toml
      metadata: {labels: {orrery.dev/group: member, owner: network geth-clique custom}, name: member-files, namespace: orrery-geth-clique}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: setup geth-clique setup}, name: setup, namespace: orrery-geth-clique}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup geth-clique setup}, name: setup, namespace: orrery-geth-clique}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup geth-clique setup}, name: setup, namespace: orrery-geth-clique}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-geth-clique}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup geth-clique setup}, namespace: orrery-geth-clique}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata:
        annotations: {pulumi.com/replaceUnready: "true"}
        labels: {owner: setup geth-clique setup}
        name: setup
        namespace: orrery-geth-clique
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup geth-clique setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-geth-clique","members":5,"inputs":"{\"network.env.GAS_LIMIT\":\"sha256:d350187c83aeeead\",\"network.files./setup.sh\":\"sha256:850d4be23af03696\",\"network.replicas\":\"5\",\"network.setup.command\":\"sha256:d7fb9666d3fad0ce\",\"network.chain.accounts\":\"64\"}"}'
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
              - command: [/bin/busybox, mkdir, -p, /setup/shared, /setup/0, /setup/1, /setup/2, /setup/3, /setup/4]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: folders
                resources: {limits: {cpu: "1", memory: 16Mi}, requests: {cpu: 10m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /setup, name: setup}]
              - command: [sh, /setup.sh]
                env:
                  - name: ORRERY_MEMBERS
                    value: member-0.member.orrery-geth-clique.svc.cluster.local member-1.member.orrery-geth-clique.svc.cluster.local member-2.member.orrery-geth-clique.svc.cluster.local member-3.member.orrery-geth-clique.svc.cluster.local member-4.member.orrery-geth-clique.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 1 1 1 1 1}
                  - {name: GAS_LIMIT, value: "30000000"}
                envFrom: [{configMapRef: {name: evm-accounts}}]
                image: orrery.dev/custom__geth-41c5b963:0123456789ab
                imagePullPolicy: IfNotPresent
                name: setup
                resources: {limits: {cpu: "1", memory: 384Mi}, requests: {cpu: 10m, memory: 8Mi}}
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
        stored-setup: '{"network.env.GAS_LIMIT":"sha256:d350187c83aeeead","network.files./setup.sh":"sha256:850d4be23af03696","network.replicas":"5","network.setup.command":"sha256:d7fb9666d3fad0ce","network.chain.accounts":"64"}'
      metadata: {labels: {owner: setup geth-clique setup}, name: stored-setup, namespace: orrery-geth-clique}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network geth-clique custom}
        name: member
        namespace: orrery-geth-clique
      spec:
        clusterIP: None
        ports: [{name: rpc, port: 8545}, {name: p2p, port: 30303}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network geth-clique custom}
        name: member
        namespace: orrery-geth-clique
      spec:
        podManagementPolicy: Parallel
        replicas: 5
        selector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: d480995f8c93}
            labels: {orrery.dev/group: member, owner: network geth-clique custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command:
                  - sh
                  - -c
                  - geth --cache 64 init --datadir /data /setup/shared/genesis.json && exec geth --datadir /data --networkid 1337 --syncmode full --gcmode archive --cache 64 --ipcdisable --config /setup/shared/peers.toml --nodekey /setup/member/nodekey --nodiscover --nat none --http --http.addr 0.0.0.0 --http.vhosts '*' --http.api eth,txpool,admin --rpc.txfeecap 0 --keystore /setup/member/keystore --unlock 0 --password /dev/null --allow-insecure-unlock --mine --miner.gaslimit $GAS_LIMIT --miner.etherbase $(cat /setup/member/signer)
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-geth-clique.svc.cluster.local}
                  - {name: GAS_LIMIT, value: "30000000"}
                envFrom: [{configMapRef: {name: evm-accounts}}]
                image: orrery.dev/custom__geth-41c5b963:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 8545, name: rpc}, {containerPort: 30303, name: p2p}]
                readinessProbe: {periodSeconds: 1, tcpSocket: {port: 8545}, timeoutSeconds: 2}
                resources: {limits: {cpu: 300m, memory: 384Mi}, requests: {cpu: 150m, memory: 384Mi}}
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
                  - '{"services":{"member.orrery-geth-clique.svc.cluster.local":5},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)"}}'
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom, orrery.dev/group: member}}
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
      metadata: {labels: {orrery.dev/group: member, owner: network geth-clique custom}, name: member, namespace: orrery-geth-clique}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started:
      data: {started: ""}
      metadata: {labels: {owner: network geth-clique custom}, name: members-started, namespace: orrery-geth-clique}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor, namespace: orrery-geth-clique}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor, namespace: orrery-geth-clique}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor, namespace: orrery-geth-clique}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor, namespace: orrery-geth-clique}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-geth-clique}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor-results, namespace: orrery-geth-clique}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor geth-clique conductor}
        name: conductor
        namespace: orrery-geth-clique
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor geth-clique conductor}, namespace: orrery-geth-clique}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor geth-clique conductor}, namespace: orrery-geth-clique}
      spec:
        egress:
          - ports: [{port: 8545, protocol: TCP}, {port: 30303, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor geth-clique conductor}, name: conductor, namespace: orrery-geth-clique}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor geth-clique conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-geth-clique}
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
          app.kubernetes.io/instance: geth-clique
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-geth-clique-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}, namespace: orrery-geth-clique-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent geth-clique fault-agent}, name: fault-agent, namespace: orrery-geth-clique-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent geth-clique fault-agent}
        name: fault-agent
        namespace: orrery-geth-clique-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent geth-clique fault-agent}, namespace: orrery-geth-clique-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-geth-clique}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent geth-clique fault-agent}
        name: fault-agent
        namespace: orrery-geth-clique-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent geth-clique fault-agent}}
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
                resources: {limits: {cpu: 2000m, memory: 64Mi}, requests: {cpu: 30m, memory: 64Mi}}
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
      metadata: {labels: {owner: conductor geth-clique conductor}, namespace: orrery-geth-clique}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-geth-clique-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: fault-agent}, namespace: orrery-geth-clique}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 955000
          arrival: {kind: open, process: uniform, ratePerSecond: 20}
          capture:
            items:
              - {name: head, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: eth_getBlockByNumber, params: [latest, true]}, post: /}}
              - {name: syncing, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: eth_syncing, params: []}, post: /}}
              - {name: peers, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: admin_peers, params: []}, post: /}}
              - {name: pool, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: txpool_content, params: []}, post: /}}
            limitBytes: 8388608
            timeoutMs: 5000
          chain: {depth: 6, needsAllTransactions: true, operations: [transfer, token_transfer, call, unusual], settleMs: 60000, weights: [1, 1, 1, 1, 1]}
          conductorUrl: http://conductor.orrery-geth-clique.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-geth-clique.svc.cluster.local:8545}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-geth-clique.svc.cluster.local:8545}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-geth-clique.svc.cluster.local:8545}
            - {group: member, ordinal: 3, pod: member-3, url: http://member-3.member.orrery-geth-clique.svc.cluster.local:8545}
            - {group: member, ordinal: 4, pod: member-4, url: http://member-4.member.orrery-geth-clique.svc.cluster.local:8545}
          experiment: geth-clique
          faults:
            - atMs: 15000
              forMs: 10000
              index: 0
              kind: partition
              links: {between: [{ordinals: [0, 2]}, {ordinals: [1, 3, 4]}]}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
          linkAgents: {host: fault-agent.orrery-geth-clique-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {call: 1, token_transfer: 1, transfer: 8}
          parameters:
            chain:
              block:
                hash: json.result.hash
                headers: {}
                height: json.result.number
                json: {id: 1, jsonrpc: "2.0", method: eth_getBlockByNumber, params: ["{height.hex()}", false]}
                parent: json.result.parentHash
                post: /
                transactions: json.result.transactions
              final: {depth: 6}
              head: {headers: {}, height: json.result, json: {id: 1, jsonrpc: "2.0", method: eth_blockNumber, params: []}, post: /}
              validator: {headers: {}, id: json.result, json: {id: 1, jsonrpc: "2.0", method: eth_coinbase, params: []}, post: /}
            distribution: uniform
            keys: 100
            operations: {}
            ports: {p2p: 30303, rpc: 8545}
            preset: {name: evm, operations: [transfer, token_transfer, call, unusual], settings: {hasFunder: false}}
            valueSize: 32
            wholeAnswers: {mayDiffer: [totalDifficulty, size, miner, chainId, v], preset: evm}
          phases: {cooldownMs: 2000, measureMs: 45000, warmupMs: 10000}
          pods: {namespace: orrery-geth-clique, selector: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}
          recovery:
            limitMs: 785000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 90000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          state: {properties: [balances, receipts, tokens, answers, tags], waived: []}
          system: custom
          timeoutMs: 30000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload geth-clique driver}, name: run-sample, namespace: orrery-geth-clique}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload geth-clique driver}, name: run-sample-token, namespace: orrery-geth-clique}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload geth-clique driver}, namespace: orrery-geth-clique}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8545, protocol: TCP}, {port: 30303, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: geth-clique, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload geth-clique driver}, name: run-sample, namespace: orrery-geth-clique}
      spec:
        activeDeadlineSeconds: 1322
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload geth-clique driver}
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
              - {name: credentials, secret: {defaultMode: 288, secretName: evm-credentials}}
