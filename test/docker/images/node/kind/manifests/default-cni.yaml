# would you kindly template this file
# The pod network of the test node image: one ptp link per pod, addresses from the node's pod CIDR, and routes to the
# other nodes. kind requires the exact text of the first line to expand the template.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: node-network
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: node-network
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  - apiGroups: [apps]
    resources: [deployments, deployments/scale]
    resourceNames: [coredns]
    verbs: [get, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: node-network
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: node-network
subjects:
  - kind: ServiceAccount
    name: node-network
    namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: node-network
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: node-network}
  template:
    metadata:
      labels: {app: node-network}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: node-network
      tolerations:
        - {operator: Exists}
      initContainers:
        # Two cores are enough for the control plane and an experiment, but not for a second CoreDNS replica.
        - name: one-name-server
          image: orrery.dev/node-pods:test
          imagePullPolicy: Never
          command: [kubectl, --namespace=kube-system, scale, deployment, coredns, --replicas=1]
      containers:
        - name: node-network
          image: orrery.dev/node-pods:test
          imagePullPolicy: Never
          command: [/usr/local/bin/node-network]
          env:
            - {name: POD_SUBNET, value: "{{ .PodSubnet }}"}
          securityContext:
            capabilities: {add: [NET_ADMIN, NET_RAW]}
          volumeMounts:
            - {name: cni, mountPath: /etc/cni/net.d}
            - {name: iptables-lock, mountPath: /run/xtables.lock}
      volumes:
        - name: cni
          hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
        - name: iptables-lock
          hostPath: {path: /run/xtables.lock, type: FileOrCreate}
