{{- if .Values.nightly.enabled }}
{{- $name := include "aisbf-check.fullname" . }}
{{- $args := concat (list "nightly") (include "aisbf-check.args" .Values.nightly.args | fromJsonArray) }}
{{- with .Values.metrics }}
{{- if .pushgateway }}
{{- $format := ternary "openmetrics" "openmetrics-summary" .testCases }}
{{- $group := printf "/metrics/job/aisbf-check/instance/%s.%s" $name $.Release.Namespace }}
{{- /* Naming a report does not replace the others: text stays on stdout, the page in its file. */}}
{{- $args = concat $args (list "--report" (printf "%s=%s%s" $format (trimSuffix "/" .pushgateway) $group)) }}
{{- end }}
{{- end }}
{{- $claim := ternary (.Values.persistence.existingClaim | default $name) "" .Values.persistence.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels:
    {{- include "aisbf-check.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.nightly.schedule | quote }}
  {{- with .Values.nightly.timeZone }}
  timeZone: {{ . | quote }}
  {{- end }}
  suspend: {{ .Values.nightly.suspend }}
  concurrencyPolicy: Forbid
  # A run that could not start in time is made up for within the hour, not in the middle of the day.
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      # A run ends by itself (--timeout). This is for one whose node is lost, because the next run waits for it.
      activeDeadlineSeconds: 14400
      template:
        {{- include "aisbf-check.pod" (dict "context" . "args" $args "configMap" $name "claim" $claim) | nindent 8 }}
{{- end }}
