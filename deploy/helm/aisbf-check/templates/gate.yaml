{{- $gate := .Values.gate }}
{{- $args := include "aisbf-check.args" $gate.args | fromJsonArray }}
{{- /* With --reuse-values, a release that was installed before gate.shards existed has no such value. */}}
{{- $shards := $gate.shards | default 1 | int }}
{{- range $name, $hooks := include "aisbf-check.gates" . | fromJson }}
{{- $isTest := has "test" $hooks }}
{{- $run := dict "context" $ "name" $name "hooks" $hooks "claim" $gate.existingClaim }}
{{- /* `helm test --logs` fails on a hook that no pod is named after, so its gate reads the ConfigMap of the release. */}}
{{- $_ := set $run "configMap" (ternary (include "aisbf-check.fullname" $) $name $isTest) }}
{{- if not (or $isTest $.Values.existingConfigMap) }}
{{- $clusterFile := include "aisbf-check.cluster-file" $ }}
{{- if has "pre-upgrade" $hooks }}
{{- /* The nodes do not run the new revision's release yet. */}}
{{- $clusterFile = include "aisbf-check.without-release" $clusterFile }}
{{- end }}
---
# The gate may run before anything is upgraded, so it brings the cluster file of the new revision itself.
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
{{- if gt $shards 1 }}
{{ include "aisbf-check.shards-and-merge" (dict "run" $run "args" $args "shards" $shards) }}
{{- else }}
{{- $isKept := $gate.existingClaim }}
{{- range $.Values.volumeMounts }}
{{- $isKept = or $isKept (eq (clean .mountPath) "/data/reports") }}
{{- end }}
{{- /* The log would advise commands for a record that is lost with the pod. */}}
{{- $record := ternary (list "--record" "/dev/null") list (not $isKept) }}
{{ include "aisbf-check.verdict" (set $run "args" (concat (list "gate") $record $args)) }}
{{- end }}
{{- end }}
