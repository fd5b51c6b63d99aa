{{- if .Values.gate.enabled }}
{{- range $name, $hooks := include "aisbf-check.gates" . | fromJson }}
{{- if not $.Values.existingConfigMap }}
{{- $clusterFile := include "aisbf-check.cluster-file" $ }}
{{- if has "pre-upgrade" $hooks }}
{{- /* The nodes do not run the new revision's release yet. */}}
{{- $clusterFile = include "aisbf-check.without-release" $clusterFile }}
{{- end }}
---
# The gate runs before anything is upgraded, so it brings the cluster file of the new revision itself.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "aisbf-check.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ join "," $hooks }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{ include "aisbf-check.data" (dict "clusterFile" $clusterFile "files" $.Values.files) }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels:
    {{- include "aisbf-check.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ join "," $hooks }}
    # A gate that ended stays for a week, or until the next one: its log says why.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 604800
  activeDeadlineSeconds: {{ $.Values.gate.activeDeadlineSeconds }}
  template:
    {{- include "aisbf-check.pod" (dict "context" $ "args" (concat (list "gate") $.Values.gate.args) "configMap" $name "data" (dict "emptyDir" dict)) | nindent 4 }}
{{- end }}
{{- end }}
