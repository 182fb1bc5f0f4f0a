apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-scripts }
data: {{- (.Files.Glob "scripts/start.sh").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # A validator needs its peers to become ready.
  selector: { app: {{ .Release.Name }} }
  ports: [{ name: p2p, port: 26656 }, { name: rpc, port: 26657 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ .Release.Name }} }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ .Release.Name }} } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ .Release.Name }} }
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: validator
          image: {{ .Values.image }}
          command: [sh, /scripts/start.sh]
          args: {{- include "hosts" . | indent 12 }}
          env:
            - { name: CMTHOME, value: /data }
            - { name: LOG_LEVEL, value: {{ .Values.logLevel | quote }} }
            - { name: CMT_P2P_PEX, value: "false" }
            - { name: CMT_P2P_PERSISTENT_PEERS_MAX_DIAL_PERIOD, value: 2s }
            - { name: CMT_CONSENSUS_TIMEOUT_PROPOSE, value: 1s }
            - { name: CMT_RPC_TIMEOUT_BROADCAST_TX_COMMIT, value: 60s }
            - { name: CMT_RPC_MAX_SUBSCRIPTION_CLIENTS, value: "1000" }
          ports: [{ name: rpc, containerPort: 26657 }, { name: p2p, containerPort: 26656 }]
          # A rollout stops the next validator when this one is ready, so it must have caught up by then.
          readinessProbe:
            exec: { command: [sh, -c, "wget -qO- http://127.0.0.1:26657/status | grep -Eq '\"catching_up\": ?false'"] }
            periodSeconds: 2
            timeoutSeconds: 2
          resources: {{ .Values.resources | toJson }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: scripts, mountPath: /scripts, readOnly: true }
      volumes:
        - { name: keys, secret: { secretName: {{ .Release.Name }}-keys } }
        - { name: scripts, configMap: { name: {{ .Release.Name }}-scripts } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: {{ .Values.storage }} } } }
