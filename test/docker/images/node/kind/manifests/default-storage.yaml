# The StorageClass "standard", as in kind's official node images. Each volume is a directory on the pod's node.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: storage-provisioner
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: storage-provisioner
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:persistent-volume-provisioner
subjects:
  - kind: ServiceAccount
    name: storage-provisioner
    namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: storage-provisioner
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: storage-provisioner}
  template:
    metadata:
      labels: {app: storage-provisioner}
    spec:
      hostNetwork: true
      serviceAccountName: storage-provisioner
      tolerations:
        - {operator: Exists}
      containers:
        - name: storage-provisioner
          image: orrery.dev/node-pods:test
          imagePullPolicy: Never
          command: [/storage-provisioner]
          env:
            - {name: WAITS_FOR_POD, value: "yes"}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          hostPath: {path: /tmp, type: Directory}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
# Orrery recognizes directory-backed volumes by this name, as it does with kind's rancher.io/local-path.
provisioner: orrery.dev/local-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
