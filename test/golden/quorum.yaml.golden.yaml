experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults: []
  name: quorum
  network:
    accounts: 64
    addresses: {}
    allocations: []
    blockPeriod: 1000
    chainId: 1337
    client: goquorum
    consensus: qbft
    cpu: 0.1
    deterministic: false
    gasLimit: 480000000
    layout: one-set
    manager: auto
    memory: 402653184
    nodeSelectorTerms: []
    nodes: 5
    privacy: constellation
    racecourse: {players: 4, replicas: 1}
    storage: 1073741824
    system: quorum
  objectives: [{kind: ratio, metric: success_ratio, min: 0.99}, {kind: duration, max: 5000, metric: transfer.latency.p90}]
  observe: {goose: false, grafana: false, prometheus: false, replication: {deadline: 10000}, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 4
  workload:
    arrival: {process: uniform, rate: 20}
    operations: {contract_call: 2, contract_read: 3, private_transfer: 1, transfer: 4}
    parameters: {valueSize: 32}
    phases: {cooldown: 10000, measure: 30000, warmup: 5000}
    timeout: 15000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation quorum quorum, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-quorum
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation quorum quorum}, namespace: orrery-quorum}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data:
        name: quorum
        network.accounts: "64"
        network.allocations: none
        network.blockPeriod: 1000ms
        network.chainId: "1337"
        network.client: goquorum
        network.consensus: qbft
        network.deterministic: "false"
        network.gasLimit: "480000000"
        network.layout: one-set
        network.manager: stand-in
        network.storage: 1Gi
        network.system: quorum
        network.volumes.path: none
        storageClass: standard
      metadata: {labels: {owner: simulation quorum quorum}, name: stored-data, namespace: orrery-quorum}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - {orrery:components:Simulation$orrery:quorum:QuorumNetwork::network: {}}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Secret::network-identity:
      (secret): [stringData]
      metadata: {labels: {owner: network quorum quorum}, name: quorum-identity, namespace: orrery-quorum}
      stringData: {group-key: 40ae5f903981039278209108c6e48ba2879e453b68f4188252ec7baf2332b2fc}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Secret::network-ptm-identity:
      (secret): [stringData]
      metadata: {labels: {owner: network quorum quorum}, name: quorum-ptm-identity, namespace: orrery-quorum}
      stringData: {group-key: 8dfb056b69ebfa15c2d8bca381775b166cad8a9dfc22d702d709be22a6769fe8}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Secret::network-credentials:
      (secret): [stringData]
      metadata: {labels: {owner: network quorum quorum}, name: quorum-credentials, namespace: orrery-quorum}
      stringData: {accounts: "64", accounts-key: 11c9c106116e7a346f1b448c11f5052c8d8579560ffaed0f3590c95e6ec99de6}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:ConfigMap::network-document:
      data:
        network.json:
          blockPeriodMs: 1000
          bootnode:
            host: bootnode-service.orrery-quorum.svc.cluster.local
            port: 30301
            publicKey: fcfab0be785d1a1769311c88e08847d242f7a1f273993c6dd9bb0b43acc75df3a794090cb87c906d8b297d49915da96c60ccc3d623b76f906589c5142fbc579e
          chainId: 1337
          client: goquorum
          consensus: qbft
          gasLimit: 480000000
          members:
            - address: "0x684117Be0F87b401B5c35e49eF91f76007cA47d5"
              host: quorum-0.quorum.orrery-quorum.svc.cluster.local
              ordinal: 0
              publicKey: 5c53a3a4c90f40476a31555f8daaebf3582b3ed846b4d3bd40bd7ec5f6197fbbf55cdb15b07231c9d5b54457a10ed72cf39b60fefbd2551270353bebc0cf2436
              validator: true
            - address: "0x056221d96725a242e0C189a77cB654E565D84806"
              host: quorum-1.quorum.orrery-quorum.svc.cluster.local
              ordinal: 1
              publicKey: c937eabe387208a183806ad49aead59ee192c72a14fd9be4bb2587139d9015ee0a788eae162b6612ac19c0ef8e73f37fe5846f8d9ef071541d18f2b9a8a3df39
              validator: true
            - address: "0x845495fD7266eAA79DF18CF3Fceb74fF1Fb4B60F"
              host: quorum-2.quorum.orrery-quorum.svc.cluster.local
              ordinal: 2
              publicKey: 26f8c339155385c3800a9b7d02553e1e9a1f6218be65d1e2ab316644557c5f86da48be68741a8dbde0a3029ecc4b163ab28d937b8c0d68b8543b9e4408bbdd19
              validator: true
            - address: "0x463755B1550aCA3a83840B5265b58c3fdd8aE735"
              host: quorum-3.quorum.orrery-quorum.svc.cluster.local
              ordinal: 3
              publicKey: f027c92ec29a57a7fcc3dacb7e3095e5f4ce0c07b59d14474b334a1b98b8432c89df9ee8d8b43ddeafa5eed058cd149da81ec7ead9a73a17250170f2a56e0c2d
              validator: true
            - address: "0x90721322BCFc836Bb6E4064b80f1b39c4Cb0AF2e"
              host: quorum-4.quorum.orrery-quorum.svc.cluster.local
              ordinal: 4
              publicKey: 6a42efdbdcc1e2b4b77641a7ccac3ca162a9ccf7707f41abc433be176871810e727c284041fd37c49eb05dc7de29eb7ec9832b3c0ee875c6bb8246f5e7cb556a
              validator: true
          ports: {metrics: 6060, p2p: 30303, raft: 50400, rpc: 8545, ws: 8546}
        ptm.json:
          peers:
            - ordinal: 0
              publicKey: edda5e17675bd209174ce7931ae60a2c652258c63f3753db883044ae99287703
              url: http://quorum-0.quorum.orrery-quorum.svc.cluster.local:9000
            - ordinal: 1
              publicKey: e85542064e19937959a312d011dfb921bce9da747c61c45e26243e502714aa21
              url: http://quorum-1.quorum.orrery-quorum.svc.cluster.local:9000
            - ordinal: 2
              publicKey: 0d64e88b6946a5e1cd145fffdc8bdec131498e2e96f9e83e97278f074d32c850
              url: http://quorum-2.quorum.orrery-quorum.svc.cluster.local:9000
            - ordinal: 3
              publicKey: 3caf6f875236300bffeaf0a3026797ba1b86845e00bf7490a337ffcea470e16d
              url: http://quorum-3.quorum.orrery-quorum.svc.cluster.local:9000
            - ordinal: 4
              publicKey: 0e4f6f7e5b9760de091850624809c814a15a209c1584db39cb0167982de7e502
              url: http://quorum-4.quorum.orrery-quorum.svc.cluster.local:9000
      metadata: {labels: {owner: network quorum quorum}, name: quorum-network, namespace: orrery-quorum}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:ConfigMap::network-genesis-6bf6a3d9:
      data:
        genesis.json:
          alloc:
            "0x06610038a2cd263606eca13b7c67d7877777af45": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x07adbf3d733a2816350cff9bc9f4417ef811560b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x0ee648e92883eb7042bf55ad73808af3da22b26b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x12a754ed1a2d7c9e5bacb0ef30cd06255024c8d8": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x14ea881b8007a4bf53c74f8baae702c24b6e248e": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x153ca3c7cb0851e5392a127cb6bd4216894a3e44": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x1a58bc4b467938b45f656b18e536473c4f631a32": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x1f6bf8398d9894344978344101d3284a066ec2af": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x277b2c5c5c11b3a232e6963c7dbf44e692bd5929": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x2bd753eed68b709d9080f5884494bd8aa016edd4": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x2e32f5253d5941a98cf9f5ce1d8325a31deaebcc": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x3008c0c1e047759fee43620936813a02364a9b87": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x35572b7c19acee26e664bc96589619d4835d7077": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x38c048258a8a7da1430ef39fdba590a999b28273": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x3dba353846a53d7e7f9e79a8024cdf3ffcdfea28": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x3e186ae08d50b4973c41ff0377f4dbeb90ae2f39": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x44fbd690bbe877750145da117080ee43e12ed399": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x47cc1e1db99eadde9c0a9146f82f2eb4ff10b47e": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x500e720a5d9e1eb1b39292b0d758522e581e89cc": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x5115b53afa75ead138eb0a9ded2d9959e0bec362": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x550198eaf57de3768a1032824d61c1143c3e8b5b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x566dad39a6486f3ca0d8abcde5a72c9cf87248a9": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x5f760cd9a11ffba5227569a4f83660157be4833f": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x6e117d44670d8c386a1d7f0f9159468e35c963e7": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x747422f357c80a658a157884a4369551e593872b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x79964aa9e70896e81d55b74f5e074b9e4d71a793": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x7aa06fc5e4aed9fe85c0f2b56867c9cf780e5761": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x7d04235b903ab72dfce27b769b07d0396d5fa7c3": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x842bed04c9267f96d7ff70eb7485db9bf6ec20a6": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x85e338dfce320bebde3d94b04ef435196dc2c73f": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x89fd6e55d24d0aaa69bbfaa48d0903197a620aa5": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x8f2e89ce061830445852e7d5dd341dfb9910556a": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x91984733eca5294c8ec9a43d032971147557c131": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x970764f8aa05d0f7b478fdf94263f8f207c7aee7": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x973db0c1174380ff79efa07ae7c93879db0f7597": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x97be3f8a2f3bb830eac9ca9bdf447ba2b2abee39": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x97ef4feadc5b97fe23e77a8abbeb8194128ca5b9": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x99595dedb285734c4c5c34a07ca0be2108c9d10a": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0x9c6280479843cf8773a911358ed62bf5e6b866db": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xadb99fccd2e05d2148b922790c7cf53a8600070b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xb07b98b1a5f2bcde8b08bd490760024b218f48c3": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xb13799c9c945d11d7cff3b0a1a50304961f0113d": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xbe69879418746e6d1a76c4ab24eb7e02a7489256": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xc1b2fb416a264ba447fe1b9de396b4e0619ea5c3": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xc2cc3a038d2bd5b05b786975f5dbb8aa0f595617": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xc7b97faed4dc2f3f510a2c2d75f3be227a0d41d3": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xce48cc4ed8e42ae1cb22f8ce7e7f26967201a338": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xceb7c13d19dac5ec015f043c3eeb9b3475d755ef": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xcfbaa2d7fcb67eee8dbd5293b9136b45ddf63111": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xd0c54c2f484bf165c8a8e0ff2e24843652763c58": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xd3143b3fb3702b24cae11aa4fe42792a9b87e810": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xd49de4376bd7815cb52e6c3b846f89abd4192d5e": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xe3863cac1a97ef9967f41e7191b495969813924f": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xe3edd68273912c8f6e54d6637848a59b5c690a4e": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xe40ff14ae45073472b6550b49dcaf4bbdc55d2e5": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xe9362d76be4f9bd0939a78bf4b6d34bf8fa9c464": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xe9cd6ea8184e05c1d5065466d9585dc9a171c20e": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xeadf3f53df37d9d75746fcc9df00a466a6b54781": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xedfe9d2eb5276de1cf0eb3bf0bc015a55e1bc4fc": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xee4b426efde3c468d96105102cd88bda52e9bd4b": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf017d58e6a619ef29efe30bf877546125b73d464": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf0489819af3a13f341a069c3cba4b15a0112cf44": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf4316a0780438fe13c21abf1557d655c63f9ba4a": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf43f38d295c82717756c25c6c1b5a6bcabdd02fa": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf5c14c1f5a7f33b4e8e430d20d5ea4a49ec8595d": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf60e76cffda30f59c3dd3647fd003943d9a518f4": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf759984d6f8071d5f975642bc460314e8bd9612a": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xf7984f0ab5f4fdf2901adc0bef681ac49076a995": {balance: "0x33b2e3c9fd0803ce8000000"}
            "0xfc5ec712ea7cb6998a01836e17a1533f283c4313": {balance: "0x33b2e3c9fd0803ce8000000"}
          coinbase: "0x0000000000000000000000000000000000000000"
          config:
            berlinBlock: 0
            byzantiumBlock: 0
            chainId: 1337
            constantinopleBlock: 0
            eip150Block: 0
            eip155Block: 0
            eip158Block: 0
            homesteadBlock: 0
            isQuorum: true
            istanbulBlock: 0
            maxCodeSizeConfig: [{block: 0, size: 64}]
            petersburgBlock: 0
            qbft: {blockperiodseconds: 1, ceil2Nby3Block: 0, emptyblockperiodseconds: 2, epochlength: 30000, policy: 0, requesttimeoutseconds: 4}
            txnSizeLimit: 64
          difficulty: "0x1"
          extraData: "0xf88fa00000000000000000000000000000000000000000000000000000000000000000f86994056221d96725a242e0c189a77cb654e565d8480694463755b1550aca3a83840b5265b58c3fdd8ae73594684117be0f87b401b5c35e49ef91f76007ca47d594845495fd7266eaa79df18cf3fceb74ff1fb4b60f9490721322bcfc836bb6e4064b80f1b39c4cb0af2ec080c0"
          gasLimit: "0x1c9c3800"
          mixHash: "0x63746963616c2062797a616e74696e65206661756c7420746f6c6572616e6365"
          nonce: "0x0"
          timestamp: "0x0"
        origin.json: |
          {"members":5}
      metadata: {labels: {owner: network quorum quorum}, name: quorum-genesis-6bf6a3d9, namespace: orrery-quorum}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Service::network-node-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network quorum quorum}, name: node-service, namespace: orrery-quorum}
      spec:
        ports: [{name: rpc, port: 8545}, {name: ws, port: 8546}, {name: p2p, port: 30303}]
        selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Service::network-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: network quorum quorum}, name: quorum, namespace: orrery-quorum}
      spec:
        clusterIP: None
        ports:
          - {name: rpc, port: 8545}
          - {name: ws, port: 8546}
          - {name: p2p, port: 30303}
          - {name: metrics, port: 6060}
          - {name: agent, port: 8080}
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Secret::network-bootnode-identity:
      (secret): [stringData]
      metadata: {labels: {owner: network quorum quorum-bootnode}, name: bootnode-identity, namespace: orrery-quorum}
      stringData: {group-key: cbf0ad7360049115964dc0fdd2587671719a621aff3d8f269dda5ea6a2ade21a}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Service::network-bootnode-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: network quorum quorum-bootnode}
        name: bootnode-service
        namespace: orrery-quorum
      spec:
        ports: [{name: discovery, port: 30301, protocol: UDP}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum-bootnode}
  - orrery:quorum:QuorumNetwork$kubernetes:apps/v1:Deployment::network-bootnode:
      metadata: {labels: {owner: network quorum quorum-bootnode}, name: bootnode, namespace: orrery-quorum}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum-bootnode}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network quorum quorum-bootnode}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [/opt/orrery/orrery-quorum, bootnode]
                env:
                  - {name: QUORUM_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: QUORUM_RUN_DIR, value: /run/orrery/node}
                  - {name: QUORUM_LISTEN, value: 0.0.0.0:8080}
                  - {name: QUORUM_DISCOVERY_PORT, value: "30301"}
                image: orrery.dev/goquorum:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: bootnode
                ports: [{containerPort: 8080, name: http}, {containerPort: 30301, name: discovery, protocol: UDP}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 200m, memory: 64Mi}, requests: {cpu: 20m, memory: 64Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /opt/orrery, name: agent, readOnly: true}
                  - {mountPath: /run/orrery/identity, name: identity, readOnly: true}
                  - {mountPath: /run/orrery/node, name: run}
            enableServiceLinks: false
            initContainers:
              - args: [install, /opt/orrery]
                image: orrery.dev/quorum-agent:0123456789ab
                imagePullPolicy: IfNotPresent
                name: agent
                resources: {limits: {cpu: 500m, memory: 64Mi}, requests: {cpu: 10m, memory: 32Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /opt/orrery, name: agent}]
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 5
            volumes:
              - {emptyDir: {sizeLimit: 64Mi}, name: agent}
              - {name: identity, secret: {defaultMode: 288, secretName: bootnode-identity}}
              - {emptyDir: {medium: Memory, sizeLimit: 1Mi}, name: run}
  - orrery:quorum:QuorumNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-bootnode-traffic:
      metadata: {labels: {owner: network quorum quorum-bootnode}, namespace: orrery-quorum}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 30303, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
            ports: [{port: 30301, protocol: UDP}]
          - {from: [{ipBlock: {cidr: 198.19.128.0/17}}], ports: [{port: 8080, protocol: TCP}]}
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum-bootnode}}
        policyTypes: [Ingress, Egress]
  - orrery:quorum:QuorumNetwork$kubernetes:apps/v1:StatefulSet::network-nodes:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {owner: network quorum quorum}
        name: quorum
        namespace: orrery-quorum
      spec:
        podManagementPolicy: Parallel
        replicas: 5
        selector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}
        serviceName: quorum
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: network quorum quorum}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [/opt/orrery/orrery-quorum, node]
                env:
                  - {name: QUORUM_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: QUORUM_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: QUORUM_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: QUORUM_NETWORK_FILE, value: /etc/orrery/network/network.json}
                  - {name: QUORUM_GENESIS_DIR, value: /etc/orrery/genesis}
                  - {name: QUORUM_DATA_DIR, value: /data/node}
                  - {name: QUORUM_RUN_DIR, value: /run/orrery/node}
                  - {name: QUORUM_LISTEN, value: 0.0.0.0:8080}
                  - {name: HOME, value: /run/orrery/node}
                  - {name: GOMEMLIMIT, value: "322122547"}
                  - {name: QUORUM_PTM, value: /run/ptm/tm.ipc}
                image: orrery.dev/goquorum:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: node
                ports:
                  - {containerPort: 8080, name: http}
                  - {containerPort: 8545, name: rpc}
                  - {containerPort: 8546, name: ws}
                  - {containerPort: 6060, name: metrics}
                  - {containerPort: 30303, name: p2p}
                  - {containerPort: 30303, name: discovery, protocol: UDP}
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 384Mi}, requests: {cpu: 100m, memory: 384Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /opt/orrery, name: agent, readOnly: true}
                  - {mountPath: /data, name: data}
                  - {mountPath: /run/orrery/node, name: run}
                  - {mountPath: /run/orrery/identity, name: identity, readOnly: true}
                  - {mountPath: /etc/orrery/network, name: network, readOnly: true}
                  - {mountPath: /etc/orrery/genesis, name: genesis, readOnly: true}
                  - {mountPath: /run/ptm, name: ptm}
              - env:
                  - {name: PTM_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: PTM_MODE, value: constellation}
                  - {name: PTM_NODE_ADDR, value: unix:/run/ptm/tm.ipc}
                  - {name: PTM_GROUP_KEY_FILE, value: /run/orrery/identity/group-key}
                  - {name: PTM_PEERS_FILE, value: /etc/orrery/network/ptm.json}
                  - {name: PTM_DATA_DIR, value: /data/ptm}
                  - {name: PTM_PEER_ADDR, value: 0.0.0.0:9000}
                  - {name: PTM_CLIENT_ADDR, value: 0.0.0.0:9080}
                image: orrery.dev/ptm:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: ptm-client}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: ptm
                ports: [{containerPort: 9000, name: ptm-peer}, {containerPort: 9080, name: ptm-client}]
                readinessProbe: {httpGet: {path: /readyz, port: ptm-client}, periodSeconds: 2, timeoutSeconds: 2}
                resources: {limits: {cpu: 500m, memory: 160Mi}, requests: {cpu: 50m, memory: 160Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts:
                  - {mountPath: /data, name: data}
                  - {mountPath: /run/ptm, name: ptm}
                  - {mountPath: /run/orrery/identity, name: ptm-identity, readOnly: true}
                  - {mountPath: /etc/orrery/network, name: network, readOnly: true}
              - command: [/bin/busybox, sleep, infinity]
                image: orrery.dev/shell:0123456789ab
                imagePullPolicy: IfNotPresent
                name: shell
                resources: {limits: {cpu: 500m, memory: 16Mi}, requests: {cpu: 1m, memory: 8Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /data, name: data}]
            enableServiceLinks: false
            initContainers:
              - args: [install, /opt/orrery]
                image: orrery.dev/quorum-agent:0123456789ab
                imagePullPolicy: IfNotPresent
                name: agent
                resources: {limits: {cpu: 500m, memory: 64Mi}, requests: {cpu: 10m, memory: 32Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /opt/orrery, name: agent}]
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            shareProcessNamespace: true
            terminationGracePeriodSeconds: 20
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes:
              - {emptyDir: {sizeLimit: 64Mi}, name: agent}
              - {emptyDir: {medium: Memory, sizeLimit: 1Mi}, name: run}
              - {name: identity, secret: {defaultMode: 288, secretName: quorum-identity}}
              - {configMap: {name: quorum-network}, name: network}
              - {configMap: {name: quorum-genesis-6bf6a3d9}, name: genesis}
              - {emptyDir: {sizeLimit: 1Mi}, name: ptm}
              - {name: ptm-identity, secret: {defaultMode: 288, secretName: quorum-ptm-identity}}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:quorum:QuorumNetwork$kubernetes:policy/v1:PodDisruptionBudget::network-quorum:
      metadata: {labels: {owner: network quorum quorum}, name: quorum, namespace: orrery-quorum}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}
  - orrery:quorum:QuorumNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network quorum quorum}, namespace: orrery-quorum}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 30303, protocol: TCP}, {port: 8545, protocol: TCP}, {port: 9000, protocol: TCP}, {port: 30303, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
          - ports: [{port: 30301, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum-bootnode}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
            ports: [{port: 30303, protocol: TCP}, {port: 8545, protocol: TCP}, {port: 9000, protocol: TCP}, {port: 30303, protocol: UDP}]
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}}}
            ports: [{port: 8545, protocol: TCP}, {port: 8546, protocol: TCP}, {port: 9080, protocol: TCP}]
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum-bootnode}}}]
            ports: [{port: 30303, protocol: UDP}]
          - from: [{ipBlock: {cidr: 198.19.128.0/17}}]
            ports: [{port: 8080, protocol: TCP}, {port: 8545, protocol: TCP}, {port: 9080, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}
        policyTypes: [Ingress, Egress]
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Secret::network-racecourse-accounts:
      (secret): [stringData]
      metadata: {labels: {owner: web quorum racecourse}, name: racecourse-accounts, namespace: orrery-quorum}
      stringData: {group-key: 88122e42eb9d5f8f56310ac16eb84c32cf6ac864686ed2ef98cc683b43639437}
  - orrery:quorum:QuorumNetwork$kubernetes:core/v1:Service::network-racecourse-service:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: web quorum racecourse}, name: racecourse, namespace: orrery-quorum}
      spec:
        ports: [{name: http, port: 3000, targetPort: http}]
        selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}
  - orrery:quorum:QuorumNetwork$kubernetes:networking.k8s.io/v1:Ingress::network-racecourse-ingress:
      metadata: {annotations: {pulumi.com/skipAwait: "true"}, labels: {owner: web quorum racecourse}, name: racecourse, namespace: orrery-quorum}
      spec:
        ingressClassName: caddy
        rules: [{http: {paths: [{backend: {service: {name: racecourse, port: {name: http}}}, path: /, pathType: Prefix}]}}]
  - orrery:quorum:QuorumNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-racecourse-traffic:
      metadata: {labels: {owner: web quorum racecourse}, namespace: orrery-quorum}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8545, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
        ingress: [{from: [{ipBlock: {cidr: 198.19.128.0/17}}, {namespaceSelector: {}}], ports: [{port: 3000, protocol: TCP}]}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}}
        policyTypes: [Ingress, Egress]
  - orrery:quorum:QuorumNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-racecourse-to-nodes:
      metadata: {labels: {owner: network quorum quorum}, namespace: orrery-quorum}
      spec:
        egress: []
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}}}]
            ports: [{port: 8545, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}
        policyTypes: [Ingress, Egress]
  - orrery:quorum:QuorumNetwork$kubernetes:apps/v1:Deployment::network-racecourse:
      metadata: {labels: {owner: web quorum racecourse}, name: racecourse, namespace: orrery-quorum}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: web quorum racecourse}
          spec:
            automountServiceAccountToken: false
            containers:
              - env:
                  - name: RACECOURSE_NODES
                    value: http://quorum-0.quorum.orrery-quorum.svc.cluster.local:8545 http://quorum-1.quorum.orrery-quorum.svc.cluster.local:8545 http://quorum-2.quorum.orrery-quorum.svc.cluster.local:8545 http://quorum-3.quorum.orrery-quorum.svc.cluster.local:8545 http://quorum-4.quorum.orrery-quorum.svc.cluster.local:8545
                  - {name: RACECOURSE_KEY_FILE, value: /run/orrery/accounts/group-key}
                  - {name: RACECOURSE_PLAYERS, value: "4"}
                  - {name: RACECOURSE_HTTP_PORT, value: "3000"}
                image: orrery.dev/racecourse:0123456789ab
                imagePullPolicy: IfNotPresent
                livenessProbe: {failureThreshold: 30, httpGet: {path: /healthz, port: http}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5}
                name: racecourse
                ports: [{containerPort: 3000, name: http}]
                readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2}
                resources: {limits: {cpu: 1000m, memory: 160Mi}, requests: {cpu: 50m, memory: 160Mi}}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                volumeMounts: [{mountPath: /run/orrery/accounts, name: accounts, readOnly: true}]
            enableServiceLinks: false
            securityContext:
              fsGroup: 65532
              fsGroupChangePolicy: OnRootMismatch
              runAsGroup: 65532
              runAsNonRoot: true
              runAsUser: 65532
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 10
            topologySpreadConstraints:
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}}
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
            volumes: [{name: accounts, secret: {defaultMode: 288, secretName: racecourse-accounts}}]
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor, namespace: orrery-quorum}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor, namespace: orrery-quorum}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor, namespace: orrery-quorum}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor, namespace: orrery-quorum}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-quorum}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor-results, namespace: orrery-quorum}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor quorum conductor}
        name: conductor
        namespace: orrery-quorum
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor quorum conductor}, namespace: orrery-quorum}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor quorum conductor}, namespace: orrery-quorum}
      spec:
        egress:
          - ports: [{port: 8545, protocol: TCP}, {port: 8546, protocol: TCP}, {port: 9080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor quorum conductor}, name: conductor, namespace: orrery-quorum}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor quorum conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-quorum}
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
          afterLoadMs: 795000
          arrival: {kind: open, process: uniform, ratePerSecond: 20}
          capture:
            items:
              - name: head
                request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: eth_getBlockByNumber, params: [latest, false]}, post: /}
              - {name: peer-count, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: net_peerCount, params: []}, post: /}}
              - {name: pool, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: txpool_content, params: []}, post: /}}
            limitBytes: 8388608
            timeoutMs: 5000
          chain: {depth: 0, operations: [transfer, contract_call, private_transfer, deploy], settleMs: 60000, weights: [1, 1, 1, 1, 1]}
          conductorUrl: http://conductor.orrery-quorum.svc.cluster.local:8070
          endpoints:
            - attributes:
                address: "0x684117Be0F87b401B5c35e49eF91f76007cA47d5"
                consensus: qbft
                enode: enode://5c53a3a4c90f40476a31555f8daaebf3582b3ed846b4d3bd40bd7ec5f6197fbbf55cdb15b07231c9d5b54457a10ed72cf39b60fefbd2551270353bebc0cf2436@quorum-0.quorum.orrery-quorum.svc.cluster.local:30303?discport=30303
                ptm: 7dpeF2db0gkXTOeTGuYKLGUiWMY/N1PbiDBErpkodwM=
                ptmUrl: http://quorum-0.quorum.orrery-quorum.svc.cluster.local:9080
                ws: ws://quorum-0.quorum.orrery-quorum.svc.cluster.local:8546
              group: validator
              ordinal: 0
              pod: quorum-0
              url: http://quorum-0.quorum.orrery-quorum.svc.cluster.local:8545
            - attributes:
                address: "0x056221d96725a242e0C189a77cB654E565D84806"
                consensus: qbft
                enode: enode://c937eabe387208a183806ad49aead59ee192c72a14fd9be4bb2587139d9015ee0a788eae162b6612ac19c0ef8e73f37fe5846f8d9ef071541d18f2b9a8a3df39@quorum-1.quorum.orrery-quorum.svc.cluster.local:30303?discport=30303
                ptm: 6FVCBk4Zk3lZoxLQEd+5Ibzp2nR8YcReJiQ+UCcUqiE=
                ptmUrl: http://quorum-1.quorum.orrery-quorum.svc.cluster.local:9080
                ws: ws://quorum-1.quorum.orrery-quorum.svc.cluster.local:8546
              group: validator
              ordinal: 1
              pod: quorum-1
              url: http://quorum-1.quorum.orrery-quorum.svc.cluster.local:8545
            - attributes:
                address: "0x845495fD7266eAA79DF18CF3Fceb74fF1Fb4B60F"
                consensus: qbft
                enode: enode://26f8c339155385c3800a9b7d02553e1e9a1f6218be65d1e2ab316644557c5f86da48be68741a8dbde0a3029ecc4b163ab28d937b8c0d68b8543b9e4408bbdd19@quorum-2.quorum.orrery-quorum.svc.cluster.local:30303?discport=30303
                ptm: DWToi2lGpeHNFF//3IvewTFJji6W+eg+lyePB00yyFA=
                ptmUrl: http://quorum-2.quorum.orrery-quorum.svc.cluster.local:9080
                ws: ws://quorum-2.quorum.orrery-quorum.svc.cluster.local:8546
              group: validator
              ordinal: 2
              pod: quorum-2
              url: http://quorum-2.quorum.orrery-quorum.svc.cluster.local:8545
            - attributes:
                address: "0x463755B1550aCA3a83840B5265b58c3fdd8aE735"
                consensus: qbft
                enode: enode://f027c92ec29a57a7fcc3dacb7e3095e5f4ce0c07b59d14474b334a1b98b8432c89df9ee8d8b43ddeafa5eed058cd149da81ec7ead9a73a17250170f2a56e0c2d@quorum-3.quorum.orrery-quorum.svc.cluster.local:30303?discport=30303
                ptm: PK9vh1I2MAv/6vCjAmeXuhuGhF4Av3SQozf/zqRw4W0=
                ptmUrl: http://quorum-3.quorum.orrery-quorum.svc.cluster.local:9080
                ws: ws://quorum-3.quorum.orrery-quorum.svc.cluster.local:8546
              group: validator
              ordinal: 3
              pod: quorum-3
              url: http://quorum-3.quorum.orrery-quorum.svc.cluster.local:8545
            - attributes:
                address: "0x90721322BCFc836Bb6E4064b80f1b39c4Cb0AF2e"
                consensus: qbft
                enode: enode://6a42efdbdcc1e2b4b77641a7ccac3ca162a9ccf7707f41abc433be176871810e727c284041fd37c49eb05dc7de29eb7ec9832b3c0ee875c6bb8246f5e7cb556a@quorum-4.quorum.orrery-quorum.svc.cluster.local:30303?discport=30303
                ptm: Dk9vfluXYN4JGFBiSAnIFKFaIJwVhNs5ywFnmC3n5QI=
                ptmUrl: http://quorum-4.quorum.orrery-quorum.svc.cluster.local:9080
                ws: ws://quorum-4.quorum.orrery-quorum.svc.cluster.local:8546
              group: validator
              ordinal: 4
              pod: quorum-4
              url: http://quorum-4.quorum.orrery-quorum.svc.cluster.local:8545
          experiment: quorum
          exposed: [{backends: {racecourse: http://racecourse.orrery-quorum.svc.cluster.local:3000}, name: racecourse}]
          faults: []
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {contract_call: 2, contract_read: 3, private_transfer: 1, transfer: 4}
          parameters: {valueSize: 32}
          phases: {cooldownMs: 10000, measureMs: 30000, warmupMs: 5000}
          pods: {namespace: orrery-quorum, selector: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}
          recovery:
            limitMs: 680000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 75000
            unreadyMs: 60000
            waived: []
          replication: {deadlineMs: 10000}
          run: sample
          schema: orrery/run/v1
          seed: 4
          system: quorum
          timeoutMs: 15000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload quorum driver}, name: run-sample, namespace: orrery-quorum}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload quorum driver}, name: run-sample-token, namespace: orrery-quorum}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload quorum driver}, namespace: orrery-quorum}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 8545, protocol: TCP}, {port: 8546, protocol: TCP}, {port: 9080, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: quorum}}}]
          - ports: [{port: 3000, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: racecourse}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: quorum, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload quorum driver}, name: run-sample, namespace: orrery-quorum}
      spec:
        activeDeadlineSeconds: 1135
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload quorum driver}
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
              - {name: credentials, secret: {defaultMode: 288, secretName: quorum-credentials}}
