{{- if not .Values.existingConfigMap }}
{{- include "aisbf-check.refuse-too-large" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "aisbf-check.fullname" . }}
  labels:
    {{- include "aisbf-check.labels" . | nindent 4 }}
{{ include "aisbf-check.data" (dict "clusterFile" (include "aisbf-check.cluster-file" .) "files" .Values.files) }}
{{- end }}
