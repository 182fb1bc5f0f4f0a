- orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-ingress-rpc-rpc-service:
    metadata:
      annotations: {pulumi.com/skipAwait: "true"}
      labels: {orrery.dev/group: rpc, owner: network evm-stack custom}
      name: rpc-rpc
      namespace: orrery-evm-stack
    spec:
      ports: [{name: http, port: 8545, targetPort: 8545}]
      selector: {app.kubernetes.io/instance: evm-stack, app.kubernetes.io/name: custom, orrery.dev/group: rpc}
- orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:Ingress::network-ingress-rpc-rpc:
    metadata:
      annotations: {pulumi.com/skipAwait: "true"}
      labels: {orrery.dev/group: rpc, owner: network evm-stack custom}
      name: rpc-rpc
      namespace: orrery-evm-stack
    spec:
      ingressClassName: traefik
      rules:
        - host: rpc.example.org
          http: {paths: [{backend: {service: {name: rpc-rpc, port: {name: http}}}, path: /, pathType: Prefix}]}
      tls: [{hosts: [rpc.example.org], secretName: rpc-tls}]
- orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-ingress-rpc-rpc-traffic:
    metadata: {labels: {orrery.dev/group: rpc, owner: network evm-stack custom}, namespace: orrery-evm-stack}
    spec:
      egress: []
      ingress: [{from: [{namespaceSelector: {}}], ports: [{port: 8545, protocol: TCP}]}]
      podSelector: {matchLabels: {app.kubernetes.io/instance: evm-stack, app.kubernetes.io/name: custom, orrery.dev/group: rpc}}
      policyTypes: [Ingress, Egress]
- orrery:custom:CustomNetwork$kubernetes:core/v1:Service::network-ingress-web-http-service:
    metadata:
      annotations: {pulumi.com/skipAwait: "true"}
      labels: {orrery.dev/group: web, owner: network evm-stack custom}
      name: web-http
      namespace: orrery-evm-stack
    spec:
      ports: [{name: http, port: 3000, targetPort: 3000}]
      selector: {app.kubernetes.io/instance: evm-stack, app.kubernetes.io/name: custom, orrery.dev/group: web}
- orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:Ingress::network-ingress-web-http:
    metadata:
      annotations: {pulumi.com/skipAwait: "true"}
      labels: {orrery.dev/group: web, owner: network evm-stack custom}
      name: web-http
      namespace: orrery-evm-stack
    spec:
      ingressClassName: traefik
      rules: [{http: {paths: [{backend: {service: {name: web-http, port: {name: http}}}, path: /, pathType: Prefix}]}}]
- orrery:custom:CustomNetwork$kubernetes:networking.k8s.io/v1:NetworkPolicy::network-ingress-web-http-traffic:
    metadata: {labels: {orrery.dev/group: web, owner: network evm-stack custom}, namespace: orrery-evm-stack}
    spec:
      egress: []
      ingress: [{from: [{namespaceSelector: {}}], ports: [{port: 3000, protocol: TCP}]}]
      podSelector: {matchLabels: {app.kubernetes.io/instance: evm-stack, app.kubernetes.io/name: custom, orrery.dev/group: web}}
      policyTypes: [Ingress, Egress]
