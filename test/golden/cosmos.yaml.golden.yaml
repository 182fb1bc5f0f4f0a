experiment:
  actions: []
  card: {add: [rolling-restart, stop-all, evict]}
  faults:
    - {at: 5000, kind: kill, target: {ordinals: [1]}}
    - {at: 20000, for: 8000, kind: partition, links: {between: [{ordinals: [2, 4], weight: over 1/3}, others]}}
    - {at: 40000, for: 40000, kind: kill, target: {ordinals: [0]}}
  name: cosmos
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
      cosmos: {accounts: 64, denom: stake, gasPrice: 0, prefix: wasm, sendDenom: utest}
      denom: stake
      final: head
      head: {headers: {}, height: json.result.sync_info.latest_block_height, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
      prefix: wasm
      preset: cosmos
      state:
        headers: {}
        json: {id: 1, jsonrpc: "2.0", method: block_results, params: {height: "{string(height)}"}}
        optionalValue: "has(json.result.app_hash) && json.result.app_hash != null ? json.result.app_hash : ''"
        post: /
        value: "json.result.txs_results == null ? [] : json.result.txs_results.map(r, [r.code, r.data, r.gas_wanted, r.gas_used])"
      validator: {headers: {}, id: json.result.validator_info.address, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}
    command: [wasmd, start, --home=/data, --rpc.laddr=tcp://0.0.0.0:26657, --minimum-gas-prices=0stake]
    cpu: 0.15
    env: {HOME: /tmp}
    files:
      /setup.sh: |
        #!/bin/sh
        # Writes the keys, genesis and configuration of each member to /setup/<ordinal>.
        set -eu
        app() { wasmd "$@" --home "$home" 2>/tmp/errors || { cat /tmp/errors >&2 && exit 1; }; }
        keyring="--keyring-backend test --keyring-dir /tmp/keys"
        genesis=/setup/0/config/genesis.json
        field() { echo "$2" | cut -d ' ' -f $(($1 + 1)); }

        home=/setup/0 && app init member-0 --chain-id orrery >/dev/null
        coins='[{"denom": "stake", "amount": "1000000000000"}, {"denom": "utest", "amount": "1000000000000"}]'
        accounts=$(printf ", {\"address\": \"%s\", \"coins\": $coins}" $ORRERY_ACCOUNTS)
        echo "[${accounts#,}]" >/tmp/accounts.json
        app genesis bulk-add-genesis-account /tmp/accounts.json

        ordinal=0 peers=
        mkdir /tmp/gentx
        for host in $ORRERY_MEMBERS; do
          home=/setup/$ordinal
          [ $ordinal = 0 ] || { app init member-$ordinal --chain-id orrery >/dev/null && cp $genesis $home/config; }
          app keys import-hex member-$ordinal "$(field $ordinal "$ORRERY_OPERATOR_KEYS")" $keyring
          app genesis gentx member-$ordinal "$(field $ordinal "$ORRERY_WEIGHTS")000000000stake" $keyring \
            --chain-id orrery --ip 127.0.0.1 --output-document /tmp/gentx/$ordinal.json
          peers="$peers,$(app comet show-node-id)@$host:26656"
          ordinal=$((ordinal + 1))
        done
        home=/setup/0 && app genesis collect-gentxs --gentx-dir /tmp/gentx >/dev/null
        # Only four candidates get a seat. The periods suit a run, and are set last because gentx refuses so short a jail time.
        set_parameter() { sed -i -E "s/(\"$1\": )[^,]*/\1$2/" $genesis; }
        set_parameter max_validators 4
        set_parameter unbonding_time '"60s"'
        set_parameter signed_blocks_window '"20"'
        set_parameter downtime_jail_duration '"10s"'
        set_parameter voting_period '"10s"'
        set_parameter expedited_voting_period '"5s"'
        for config in /setup/[1-9]*/config; do cp $genesis $config; done
        sed -i -e "s/^persistent_peers = .*/persistent_peers = \"${peers#,}\"/" -e 's/^pex = .*/pex = false/' \
          -e 's/^timeout_commit = .*/timeout_commit = "1s"/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
          -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
    groups: {}
    image: {cgo: true, go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.60.11}
    memory: 536870912
    nodeSelectorTerms: []
    operations: {}
    ports: {p2p: 26656, rpc: 26657}
    readOnlyRootFilesystem: true
    replicas: 5
    setup: {command: [sh, /setup.sh], copyTo: /data}
    system: custom
    volume: {path: /data, storage: 1073741824}
    weights: [3, 3, 3, 2, 2]
  objectives: [{kind: count, max: 0, metric: lost_transactions}, {kind: ratio, metric: success_ratio, min: 0.95}]
  observe: {goose: false, grafana: false, prometheus: false, retention: 86400000, storage: 2147483648}
  schema: orrery/v1
  seed: 1
  workload:
    arrival: {process: uniform, rate: 5}
    operations: {send: 6, stake: 3, unusual: 1}
    parameters: {distribution: uniform, keys: 100, valueSize: 32}
    phases: {cooldown: 2000, measure: 110000, warmup: 5000}
    timeout: 60000
    workers: 1
graph:
  - {pulumi:pulumi:Stack$pulumi:providers:kubernetes::cluster: {}}
  - {pulumi:pulumi:Stack$orrery:components:Simulation::simulation: {}}
  - orrery:components:Simulation$kubernetes:core/v1:Namespace::simulation-namespace:
      metadata:
        labels: {owner: simulation cosmos cosmos, pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}
        name: orrery-cosmos
  - orrery:components:Simulation$kubernetes:networking.k8s.io/v1:NetworkPolicy::simulation-deny-all:
      metadata: {labels: {owner: simulation cosmos cosmos}, namespace: orrery-cosmos}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-stored-data:
      data: {name: cosmos, network.system: custom, network.volume.storage: 1Gi, storageClass: standard}
      metadata: {labels: {owner: simulation cosmos cosmos}, name: stored-data, namespace: orrery-cosmos}
  - {orrery:components:Simulation$orrery:observability:Observability::observability: {}}
  - orrery:components:Simulation$kubernetes:core/v1:ConfigMap::simulation-holds: {metadata: {labels: {owner: simulation cosmos cosmos}, name: orrery-hold, namespace: orrery-cosmos}}
  - {orrery:components:Simulation$orrery:custom:CustomNetwork::network: {}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Secret::network-credentials:
      (secret): [stringData]
      metadata: {labels: {owner: network cosmos custom}, name: cosmos-credentials, namespace: orrery-cosmos}
      stringData: {accounts: "64", accounts-key: e86c5ba51fad9ba5d063b39abd7c20f96991ccb07b776b87d219332e15fd17bb}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-accounts:
      data:
        ORRERY_ACCOUNTS: wasm1ghzvh4m6w74n2dafjlyuf9qd63tn827mwnjypa wasm14ec4eqq603agzm29mmfhkwwfjjwfqlqct7kt6l wasm1dca7gu2c0kqhzs2nmq2nf56a04un44jq6gqvww wasm1qne03p0zslf3luc4en4drx4ukdpxwkpy7ymzp9 wasm1ay5p28dum8plh8xpjk8ah2u6er5tz5krx3eadc wasm17a7t46v406r5uvvxpwrdugqphkf6egg5fh6gd2 wasm1yfn0dfrsntvucz6xq5g8797gaqadmdm7gjp77z wasm1z5s3zunacck6rvl4u2pw763zx3te8d0gvg2fn7 wasm1va6r9928e6c0k9vdnp23mlmh55lh0kusjhv5jr wasm1anlk4mvsdmxdmkq9meangcpeg9rdg0vz29kmvs wasm1e9pk6vu56j0s7njfckyfgjpjm8xz9g488tt0j4 wasm1ae6az5nh065hdjmvmz7em2lr5lcqps7uhyvtxn wasm15xxvezecm9vh2f58ctzwx6d7t4ru6h3p3am439 wasm1afdf0qwclp8dcyfpp4mlknccj95fr2ahxje7ly wasm1sucz8fgfjr3zjhp6qffg22k6mwhcrdnjxy90at wasm14nwals6st9r4a6jgsraw7h7u9gtudlck7vaj8z wasm12dm9nwvkhfhl6ycuahdrww7eeujwgqj2hf6r4k wasm1nw39nz4gxn0zt6shen3ecyrurcwhl5y3m7xl8s wasm1a553tl8nespvqht4r5pgwzmvea62n0x43h742v wasm10d4722cgmqqh6zcva553knw9vnrhqs5swc8tj6 wasm1u3jnush57f3a0lankw0wkhxk5u94u9lyep4kzl wasm1chpmajt8urgj8uc30qmdhy7a8hx3smucg7a8g7 wasm1sdnqwlpdu7ywct6xsmjq2w975h54ekt3vxwl8h wasm13eczjy3nq042tt4ds2d8u4cq063gpjzxj4v04g wasm12vlwuvg0hf080jsf0t75g80qmgss05ltvfz5m5 wasm1avc8fgelxc0ep2c9ctewuwl8luydxl2q9clvg9 wasm1ft97ma8z9vyhydln80emc84lsmryl9yhyrqd0z wasm1j7he66jw4qzppd6mr3f24mcr4utnh4luw532ng wasm18qwf725naaptr2w46jun6jzmvnyfgl0w6zw6jv wasm1j59t35c7j0x94xn7k2eh4wh2lzlltvk24qetn2 wasm1p08vw2wv84ff0qltp0ldqtent7vd5mserttk2j wasm1hvts40q2uxqd5tcucvzvdcc033mccw2exy3nx9 wasm100uzamngdvvnrlrusfcd04f5y6yf48e7fswfqr wasm1dpmm3lr6nt9smvclv5mdw3n5rjrp8dhkxsvvvn wasm1pje8436yc49y9rqlk9dcynx48ym2udt0egu3mw wasm1kn8n60z3clrdfu48lt262j86x2zl0sqj80a8ye wasm1vvgmud2yttx47gcjjv4yy8rhv5cg6wdgtkmukd wasm18zwau5cwaklng87h5rrm2ryvwafk0zda4cy7r3 wasm1pu8t20uvaglrt67pudr56qv0hadjw253ucvaxs wasm1snlgc59e0hgrdhdrqg3p5c2zl57h6dtx2w233q wasm1hz2sq4qrmh0y5a3u3kmpfpnwuhyythfu8w4eyy wasm1zw4jrgna4wl0sd42k08x0gtsfh0h6pg2wnfcz6 wasm1k038532cvmhhp5fqsfqdw3tqtjmtmsuc9mmalj wasm1xv3apd9fkgwcj8drw0wqmlf8du3d6qxuy9mykc wasm1yrexdafqlvv6fk38an0zfw4wcsxnmtqtqtwnde wasm169vvzjhq7zly8f7dqpq58mlzs8ct4mzmj3dg95 wasm1tg4xct0225j7kzz6kw9t4dcpjdmhmeunzmxe37 wasm1yt5gsvhpzq6p09jkagge4fg9mr9pljyksywesd wasm1q7q06un7p53eqc0vwa20k82fn586kswtgecgye wasm15460c6rfwpuh2c0pa4xgpud3ueq9x3nn59sxvg wasm1d2ttus8af8qrwsee34jsr6kuur05ld2c0hcame wasm17lke9lgv9ns0pa5vkkz5waff0m309a554st5dg wasm1krdxce5j6cp8f7pvqe32varatvmg3cake2dm37 wasm13l67cmmt4tdvl97cvs0hygthcerecran039cz4 wasm1chp45vkfuahc88ulykeltt20j50c38tgqk3a09 wasm157xaztqxwaezukwtnad352f838ds88fkmlyncu wasm1wgleenc20xdsg0fx49xc5qasmw4s4dzwtnap0g wasm15dvjew3qpeaj3cd64qar3qwnngrw0xcvv2lj6d wasm1v5arwcyusx43x4f0pr8gl98l5uauvscmw9845m wasm1y0gvvt4j4kwne2z7zmulmgttka29apmgjp7e6u wasm1y9f75nq4js96nf79l8k9pnpmvxk9a43r85anvc wasm1k7te6vm6f4fwkg8vxvrxsf8jpmtgdtngekc8dz wasm1dmq8egp5cyzh24v50u0gt26csc5g6cgkzy7hxk wasm1pur7c3s64npnje9thry53jglkz2tva9hrrl9vm wasm1wk9ppl8pxknnpalkczldye8vjuc84xww76j6dn wasm163flpt8mxg2nntzxzqasc0xcztternq6surkg8 wasm12nu3v2w2n78gma982yp5jw6w8k3we0l7yx0vgj wasm195f6fkcn62fhv8wga69ue0mfvk2ga6n4nxm793 wasm1nejd9tslzjr8jm05lvhzrmf6e6wkdk3lqvkm6k
      metadata: {labels: {owner: network cosmos custom}, name: cosmos-accounts, namespace: orrery-cosmos}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Secret::network-setup-keys:
      (secret): [stringData]
      metadata: {labels: {owner: network cosmos custom}, name: cosmos-setup-keys, namespace: orrery-cosmos}
      stringData:
        ORRERY_OPERATOR_KEYS: abeb9000a16e5c046cae592f79238f8cef019b298e162288247909dc7581d3aa 525f5b7145c7a001751a09824841a6ce7af4640feabd5f29c48c1197ca17c29a 219ab87a05a05ec462386814844c4a47e628a45a41cc9a6a4d09680e4bb9fe10 704087ae52aa38d3bcb6ae857cb4c87d722a730a340c26f962b7b58528d676ff 6ef70b3a8ba3e6c333fb9b2006d779d4dcbb49550426ffb6a6805f054e257c1e
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-traffic:
      metadata: {labels: {owner: network cosmos custom}, namespace: orrery-cosmos}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}]
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: driver}}}
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-member-files:
      data:
        file-0: |
          #!/bin/sh
          # Writes the keys, genesis and configuration of each member to /setup/<ordinal>.
          set -eu
          app() { wasmd "$@" --home "$home" 2>/tmp/errors || { cat /tmp/errors >&2 && exit 1; }; }
          keyring="--keyring-backend test --keyring-dir /tmp/keys"
          genesis=/setup/0/config/genesis.json
          field() { echo "$2" | cut -d ' ' -f $(($1 + 1)); }

          home=/setup/0 && app init member-0 --chain-id orrery >/dev/null
          coins='[{"denom": "stake", "amount": "1000000000000"}, {"denom": "utest", "amount": "1000000000000"}]'
          accounts=$(printf ", {\"address\": \"%s\", \"coins\": $coins}" $ORRERY_ACCOUNTS)
          echo "[${accounts#,}]" >/tmp/accounts.json
          app genesis bulk-add-genesis-account /tmp/accounts.json

          ordinal=0 peers=
          mkdir /tmp/gentx
          for host in $ORRERY_MEMBERS; do
            home=/setup/$ordinal
            [ $ordinal = 0 ] || { app init member-$ordinal --chain-id orrery >/dev/null && cp $genesis $home/config; }
            app keys import-hex member-$ordinal "$(field $ordinal "$ORRERY_OPERATOR_KEYS")" $keyring
            app genesis gentx member-$ordinal "$(field $ordinal "$ORRERY_WEIGHTS")000000000stake" $keyring \
              --chain-id orrery --ip 127.0.0.1 --output-document /tmp/gentx/$ordinal.json
            peers="$peers,$(app comet show-node-id)@$host:26656"
            ordinal=$((ordinal + 1))
          done
          home=/setup/0 && app genesis collect-gentxs --gentx-dir /tmp/gentx >/dev/null
          # Only four candidates get a seat. The periods suit a run, and are set last because gentx refuses so short a jail time.
          set_parameter() { sed -i -E "s/(\"$1\": )[^,]*/\1$2/" $genesis; }
          set_parameter max_validators 4
          set_parameter unbonding_time '"60s"'
          set_parameter signed_blocks_window '"20"'
          set_parameter downtime_jail_duration '"10s"'
          set_parameter voting_period '"10s"'
          set_parameter expedited_voting_period '"5s"'
          for config in /setup/[1-9]*/config; do cp $genesis $config; done
          sed -i -e "s/^persistent_peers = .*/persistent_peers = \"${peers#,}\"/" -e 's/^pex = .*/pex = false/' \
            -e 's/^timeout_commit = .*/timeout_commit = "1s"/' -e 's/^timeout_propose = .*/timeout_propose = "1s"/' \
            -e 's/^persistent_peers_max_dial_period = .*/persistent_peers_max_dial_period = "2s"/' /setup/*/config/config.toml
      metadata: {labels: {orrery.dev/group: member, owner: network cosmos custom}, name: member-files, namespace: orrery-cosmos}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ServiceAccount::network-setup-account: {automountServiceAccountToken: false, metadata: {labels: {owner: setup cosmos setup}, name: setup, namespace: orrery-cosmos}}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:Role::network-setup-role:
      metadata: {labels: {owner: setup cosmos setup}, name: setup, namespace: orrery-cosmos}
      rules:
        - apiGroups: [""]
          resourceNames: [setup-0, setup-1, setup-2, setup-3, setup-4, setup-5, setup-6, setup-7]
          resources: [secrets]
          verbs: [get, create, patch]
        - {apiGroups: [""], resourceNames: [stored-setup], resources: [configmaps], verbs: [get]}
  - orrery:custom:CustomNetwork$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::network-setup-binding:
      metadata: {labels: {owner: setup cosmos setup}, name: setup, namespace: orrery-cosmos}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: setup}
      subjects: [{kind: ServiceAccount, name: setup, namespace: orrery-cosmos}]
  - orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-setup-traffic:
      metadata: {labels: {owner: setup cosmos setup}, namespace: orrery-cosmos}
      spec:
        egress:
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: setup}}
        policyTypes: [Ingress, Egress]
  - orrery:custom:CustomNetwork$kubernetes:batch/v1:Job::network-setup:
      metadata: {annotations: {pulumi.com/replaceUnready: "true"}, labels: {owner: setup cosmos setup}, name: setup, namespace: orrery-cosmos}
      spec:
        backoffLimit: 0
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: setup cosmos setup}
          spec:
            automountServiceAccountToken: false
            containers:
              - args:
                  - workloads/setup/main.ts
                  - store
                  - '{"namespace":"orrery-cosmos","members":5,"inputs":"{\"network.files./setup.sh\":\"sha256:7436697a70d5a7d7\",\"network.replicas\":\"5\",\"network.setup.command\":\"sha256:d7fb9666d3fad0ce\",\"network.weights\":\"3, 3, 3, 2, 2\",\"network.chain.accounts\":\"64\"}"}'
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
                    value: member-0.member.orrery-cosmos.svc.cluster.local member-1.member.orrery-cosmos.svc.cluster.local member-2.member.orrery-cosmos.svc.cluster.local member-3.member.orrery-cosmos.svc.cluster.local member-4.member.orrery-cosmos.svc.cluster.local
                  - {name: ORRERY_TWINS, value: ""}
                  - {name: ORRERY_WEIGHTS, value: 3 3 3 2 2}
                  - {name: HOME, value: /tmp}
                envFrom: [{configMapRef: {name: cosmos-accounts}}, {secretRef: {name: cosmos-setup-keys}}]
                image: orrery.dev/custom__wasmd-2ad99f6d:0123456789ab
                imagePullPolicy: IfNotPresent
                name: setup
                resources: {limits: {cpu: "1", memory: 512Mi}, requests: {cpu: 10m, memory: 8Mi}}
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
        stored-setup: '{"network.files./setup.sh":"sha256:7436697a70d5a7d7","network.replicas":"5","network.setup.command":"sha256:d7fb9666d3fad0ce","network.weights":"3, 3, 3, 2, 2","network.chain.accounts":"64"}'
      metadata: {labels: {owner: setup cosmos setup}, name: stored-setup, namespace: orrery-cosmos}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-member-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {orrery.dev/group: member, owner: network cosmos custom}
        name: member
        namespace: orrery-cosmos
      spec:
        clusterIP: None
        ports: [{name: rpc, port: 26657}, {name: p2p, port: 26656}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom, orrery.dev/group: member}
  - orrery:custom:CustomNetwork$kubernetes:apps/v1:StatefulSet::network-member:
      metadata:
        annotations: {pulumi.com/waitFor: "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}"}
        labels: {orrery.dev/group: member, owner: network cosmos custom}
        name: member
        namespace: orrery-cosmos
      spec:
        podManagementPolicy: Parallel
        replicas: 5
        selector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom, orrery.dev/group: member}}
        serviceName: member
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true", orrery.dev/configuration: f1812e17e884}
            labels: {orrery.dev/group: member, owner: network cosmos custom}
          spec:
            automountServiceAccountToken: false
            containers:
              - command: [wasmd, start, --home=/data, --rpc.laddr=tcp://0.0.0.0:26657, --minimum-gas-prices=0stake]
                env:
                  - {name: ORRERY_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                  - {name: ORRERY_ORDINAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                  - {name: ORRERY_HOST, value: $(ORRERY_POD).member.orrery-cosmos.svc.cluster.local}
                  - {name: HOME, value: /tmp}
                envFrom: [{configMapRef: {name: cosmos-accounts}}]
                image: orrery.dev/custom__wasmd-2ad99f6d:0123456789ab
                imagePullPolicy: IfNotPresent
                name: member
                ports: [{containerPort: 26657, name: rpc}, {containerPort: 26656, name: p2p}]
                readinessProbe: {periodSeconds: 1, tcpSocket: {port: 26657}, timeoutSeconds: 2}
                resources: {limits: {cpu: 300m, memory: 512Mi}, requests: {cpu: 150m, memory: 512Mi}}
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
                  - '{"services":{"member.orrery-cosmos.svc.cluster.local":5},"startedFile":"/run/orrery/started/started","setup":{"archive":"/run/orrery/archive","ordinal":"$(ORRERY_ORDINAL)","copyTo":"/data"}}'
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
              - labelSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom, orrery.dev/group: member}}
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
      metadata: {labels: {orrery.dev/group: member, owner: network cosmos custom}, name: member, namespace: orrery-cosmos}
      spec:
        maxUnavailable: 1
        selector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom, orrery.dev/group: member}}
  - orrery:custom:CustomNetwork$kubernetes:core/v1:ConfigMap::network-started: {data: {started: ""}, metadata: {labels: {owner: network cosmos custom}, name: members-started, namespace: orrery-cosmos}}
  - {orrery:components:Simulation$orrery:workload:Conductor::conductor: {}}
  - orrery:workload:Conductor$kubernetes:core/v1:Secret::conductor-key:
      (secret): [stringData]
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor, namespace: orrery-cosmos}
      stringData: {run-key: 58758a8da094398ae07ffbc052156588108cce3d8d87ee4e5e5fd86d40c91ce6}
  - orrery:workload:Conductor$kubernetes:core/v1:ServiceAccount::conductor-account:
      automountServiceAccountToken: false
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor, namespace: orrery-cosmos}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:Role::conductor-role:
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor, namespace: orrery-cosmos}
      rules:
        - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
        - {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
        - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
        - {apiGroups: [""], resources: [configmaps], verbs: [get]}
        - {apiGroups: [""], resources: [events], verbs: [watch]}
        - {apiGroups: [""], resourceNames: [orrery-hold], resources: [configmaps], verbs: [patch]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - orrery:workload:Conductor$kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::conductor-binding:
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor, namespace: orrery-cosmos}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: conductor}
      subjects: [{kind: ServiceAccount, name: conductor, namespace: orrery-cosmos}]
  - orrery:workload:Conductor$kubernetes:core/v1:PersistentVolumeClaim::conductor-results:
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor-results, namespace: orrery-cosmos}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
  - orrery:workload:Conductor$kubernetes:core/v1:Service::conductor-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: conductor cosmos conductor}
        name: conductor
        namespace: orrery-cosmos
      spec:
        ports: [{name: http, port: 8070, targetPort: http}]
        selector: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-traffic:
      metadata: {labels: {owner: conductor cosmos conductor}, namespace: orrery-cosmos}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - {ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.128.0/17}}]}
          - {ports: [{port: 443, protocol: TCP}], to: [{ipBlock: {cidr: 198.19.0.0/17}}]}
        ingress:
          - from:
              - {podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: driver}}}
              - {ipBlock: {cidr: 198.19.128.0/17}}
            ports: [{port: 8070, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:networking.k8s.io/v1:NetworkPolicy::conductor-to-network:
      metadata: {labels: {owner: conductor cosmos conductor}, namespace: orrery-cosmos}
      spec:
        egress:
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:Conductor$kubernetes:apps/v1:Deployment::conductor-deployment:
      metadata: {labels: {owner: conductor cosmos conductor}, name: conductor, namespace: orrery-cosmos}
      spec:
        replicas: 1
        selector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}
        strategy: {type: Recreate}
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {owner: conductor cosmos conductor}
          spec:
            automountServiceAccountToken: true
            containers:
              - args: [workloads/conductor.ts]
                env:
                  - {name: ORRERY_DATA_DIR, value: /data}
                  - {name: ORRERY_RUN_KEY_FILE, value: /run/orrery/conductor/run-key}
                  - {name: ORRERY_NAMESPACE, value: orrery-cosmos}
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
          app.kubernetes.io/instance: cosmos
          app.kubernetes.io/name: fault-agent
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/enforce-version: latest
        name: orrery-cosmos-faults
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-deny-all:
      metadata: {labels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}, namespace: orrery-cosmos-faults}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Secret::link-agents-token:
      (secret): [stringData]
      metadata: {labels: {owner: fault-agent cosmos fault-agent}, name: fault-agent, namespace: orrery-cosmos-faults}
      stringData: {token: c0179161020fff4754f887160679dd51f3993f114dd19b87be88adcfdc6bc67f}
  - orrery:workload:LinkAgents$kubernetes:core/v1:Service::link-agents-service:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent cosmos fault-agent}
        name: fault-agent
        namespace: orrery-cosmos-faults
      spec:
        clusterIP: None
        ports: [{name: control, port: 8075}]
        publishNotReadyAddresses: true
        selector: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-traffic:
      metadata: {labels: {owner: fault-agent cosmos fault-agent}, namespace: orrery-cosmos-faults}
      spec:
        egress: []
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-cosmos}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}
            ports: [{port: 8075, protocol: TCP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:apps/v1:DaemonSet::link-agents:
      metadata:
        annotations: {pulumi.com/skipAwait: "true"}
        labels: {owner: fault-agent cosmos fault-agent}
        name: fault-agent
        namespace: orrery-cosmos-faults
      spec:
        selector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}}
        template:
          metadata: {labels: {owner: fault-agent cosmos fault-agent}}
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
      metadata: {labels: {owner: conductor cosmos conductor}, namespace: orrery-cosmos}
      spec:
        egress:
          - ports: [{port: 8075, protocol: TCP}]
            to:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: orrery-cosmos-faults}}
                podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}}
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:LinkAgents$kubernetes:networking.k8s.io/v1:NetworkPolicy::link-agents-probes:
      metadata: {labels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: fault-agent}, namespace: orrery-cosmos}
      spec:
        egress:
          - ports: [{port: 8076, protocol: UDP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}]
        ingress:
          - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}]
            ports: [{port: 8076, protocol: UDP}]
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}
        policyTypes: [Ingress, Egress]
  - {orrery:components:Simulation$orrery:workload:WorkloadRun::run: {}}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:ConfigMap::run-spec:
      data:
        spec.json:
          afterLoadMs: 1175000
          arrival: {kind: open, process: uniform, ratePerSecond: 5}
          capture:
            items:
              - {name: status, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: status, params: {}}, post: /}}
              - {name: peers, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: net_info, params: {}}, post: /}}
              - {name: consensus, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: dump_consensus_state, params: {}}, post: /}}
              - {name: pool, request: {headers: {}, json: {id: 1, jsonrpc: "2.0", method: unconfirmed_txs, params: {}}, post: /}}
            limitBytes: 8388608
            timeoutMs: 5000
          chain: {depth: 0, needsAllTransactions: true, operations: [send, stake, unusual], settleMs: 60000, statesWeights: true, weights: [3, 3, 3, 2, 2]}
          conductorUrl: http://conductor.orrery-cosmos.svc.cluster.local:8070
          endpoints:
            - {group: member, ordinal: 0, pod: member-0, url: http://member-0.member.orrery-cosmos.svc.cluster.local:26657}
            - {group: member, ordinal: 1, pod: member-1, url: http://member-1.member.orrery-cosmos.svc.cluster.local:26657}
            - {group: member, ordinal: 2, pod: member-2, url: http://member-2.member.orrery-cosmos.svc.cluster.local:26657}
            - {group: member, ordinal: 3, pod: member-3, url: http://member-3.member.orrery-cosmos.svc.cluster.local:26657}
            - {group: member, ordinal: 4, pod: member-4, url: http://member-4.member.orrery-cosmos.svc.cluster.local:26657}
          experiment: cosmos
          faults:
            - {atMs: 5000, index: 0, kind: kill, target: {ordinals: [1]}}
            - atMs: 20000
              forMs: 8000
              index: 1
              kind: partition
              links: {between: [{ordinals: [2, 4], weight: over 1/3}, others]}
              shape: {bitsPerSecond: null, cut: true, delayMs: 0, duplicate: 0, inOrder: false, jitterMs: 0, loss: 0, reorder: 0, reorderMs: 0}
            - {atMs: 40000, forMs: 40000, index: 2, kind: kill, target: {ordinals: [0]}}
          linkAgents: {host: fault-agent.orrery-cosmos-faults.svc.cluster.local, port: 8075}
          logs: {containerLimitBytes: 4194304, isBestEffort: true, limitBytes: 67108864}
          operations: {send: 6, stake: 3, unusual: 1}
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
            operations: {}
            ports: {p2p: 26656, rpc: 26657}
            preset: {name: cosmos, operations: [send, stake, unusual], settings: {denom: stake, gasPrice: 0, prefix: wasm, sendDenom: utest}}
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
                - tx_result.log
                - tx_result.info
                - tx_result.codespace
                - tx_result.events
              preset: cosmos
          phases: {cooldownMs: 2000, measureMs: 110000, warmupMs: 5000}
          pods: {namespace: orrery-cosmos, selector: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}
          recovery:
            limitMs: 945000
            normal: {blockGapMs: 0, boundsOneGap: true, catchUpMs: 0, lostTransactions: 0, operationGapMs: 0, restarts: 0, stuckMembers: 0}
            outageMs: 120000
            unreadyMs: 60000
            waived: []
          run: sample
          schema: orrery/run/v1
          seed: 1
          state: {properties: [state, balances, answers, tags], waived: []}
          system: custom
          timeoutMs: 60000
          workers: 1
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cosmos driver}, name: run-sample, namespace: orrery-cosmos}
  - orrery:workload:WorkloadRun$kubernetes:core/v1:Secret::run-token:
      (secret): [stringData]
      immutable: true
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cosmos driver}, name: run-sample-token, namespace: orrery-cosmos}
      stringData: {token: d9f6972b26e8f03521e0d22f9d0e94cef5d9ae490579ed134bad9a351368af85}
  - orrery:workload:WorkloadRun$kubernetes:networking.k8s.io/v1:NetworkPolicy::run-traffic:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cosmos driver}, namespace: orrery-cosmos}
      spec:
        egress:
          - {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}
          - ports: [{port: 26657, protocol: TCP}, {port: 26656, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: custom}}}]
          - ports: [{port: 8070, protocol: TCP}]
            to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: conductor}}}]
        ingress: []
        podSelector: {matchLabels: {app.kubernetes.io/instance: cosmos, app.kubernetes.io/name: driver}}
        policyTypes: [Ingress, Egress]
  - orrery:workload:WorkloadRun$kubernetes:batch/v1:Job::run-driver:
      metadata: {labels: {orrery.dev/run-id: sample, owner: workload cosmos driver}, name: run-sample, namespace: orrery-cosmos}
      spec:
        activeDeadlineSeconds: 1632
        backoffLimit: 0
        completionMode: Indexed
        completions: 1
        parallelism: 1
        template:
          metadata:
            annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false", karpenter.sh/do-not-disrupt: "true"}
            labels: {orrery.dev/run-id: sample, owner: workload cosmos driver}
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
              - {name: credentials, secret: {defaultMode: 288, secretName: cosmos-credentials}}
