# Before the installation, a Job generates the keys and the genesis, and stores them in a Secret.
apiVersion: v1
kind: ServiceAccount
{{- include "hook" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{- include "hook" . }}
rules:
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{- include "hook" . }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-keys }
subjects:
  - { kind: ServiceAccount, name: {{ .Release.Name }}-keys, namespace: {{ .Release.Namespace }} }
---
apiVersion: batch/v1
kind: Job
{{- include "hook" . }}
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 1
  template:
    spec:
      serviceAccountName: {{ .Release.Name }}-keys
      restartPolicy: Never
      securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      initContainers:
        - name: generate
          image: {{ .Values.image }}
          command: [sh, -c, {{ .Files.Get "scripts/generate-keys.sh" | toJson }}, generate-keys]
          args: {{- include "hosts" . | indent 12 }}
          volumeMounts: [{ name: work, mountPath: /work }]
      containers:
        - name: store
          image: {{ .Values.curlImage }}
          command: [sh, -c, {{ .Files.Get "scripts/store-keys.sh" | toJson }}, store-keys, {{ .Release.Name }}-keys]
          volumeMounts: [{ name: work, mountPath: /work }]
      volumes: [{ name: work, emptyDir: {} }]
