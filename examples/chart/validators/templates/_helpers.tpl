{{- define "hosts" }}
{{- range $ordinal := until (int .Values.replicas) }}
- {{ $.Release.Name }}-{{ $ordinal }}.{{ $.Release.Name }}.{{ $.Release.Namespace }}.svc.cluster.local
{{- end }}
{{- end }}

{{- define "hook" }}
metadata:
  name: {{ .Release.Name }}-keys
  annotations:
    helm.sh/hook: pre-install
{{- end }}
