{{- /* The annotations of a hook that runs the checker. Takes: hooks, and optionally weight. */ -}}
{{- define "aisbf-check.hook" -}}
helm.sh/hook: {{ join "," .hooks }}
{{- with .weight }}
helm.sh/hook-weight: {{ quote . }}
{{- end }}
# A gate that ended stays until the next one: its log says why.
helm.sh/hook-delete-policy: before-hook-creation
{{- end -}}

{{- /* A Job that runs as a hook. Takes what aisbf-check.hook and aisbf-check.pod take, name, and optionally shards. */ -}}
{{- define "aisbf-check.job" -}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .name }}
  labels:
    {{- include "aisbf-check.labels" .context | nindent 4 }}
  annotations:
    {{- include "aisbf-check.hook" . | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- with .shards }}
  completionMode: Indexed
  completions: {{ . }}
  parallelism: {{ . }}
  {{- end }}
  backoffLimit: 0
  ttlSecondsAfterFinished: 604800
  activeDeadlineSeconds: {{ .context.Values.gate.activeDeadlineSeconds }}
  template:
    {{- include "aisbf-check.pod" . | nindent 4 }}
{{- end -}}

{{- /* The hook whose exit code decides. It is a Pod for `helm test`, because --logs cannot read a Job. Takes what aisbf-check.job takes. */ -}}
{{- define "aisbf-check.verdict" -}}
{{- if has "test" .hooks -}}
{{- $pod := include "aisbf-check.pod" . | fromYaml -}}
{{- $metadata := dict "name" .name "labels" (include "aisbf-check.labels" .context | fromYaml) "annotations" (include "aisbf-check.hook" . | fromYaml) -}}
{{- $spec := dict "activeDeadlineSeconds" .context.Values.gate.activeDeadlineSeconds -}}
---
{{ merge $pod (dict "apiVersion" "v1" "kind" "Pod" "metadata" $metadata "spec" $spec) | toYaml }}
{{- else -}}
{{ include "aisbf-check.job" . }}
{{- end -}}
{{- end -}}

{{- /* Divides the options of `gate` into those that probe (shard) and those that judge and report (merge), as JSON. */ -}}
{{- define "aisbf-check.shard-args" -}}
{{- $shard := list -}}
{{- $merge := list -}}
{{- $previous := "" -}}
{{- $mergeOption := `^(-o|--(output|report|summary|junit|allure|record|baseline|fail-on))` -}}
{{- range . -}}
{{- if regexMatch `^--(quick|bail)$` . -}}
{{- fail (printf "Failed to render the chart: %s needs the whole run in one pod. Please remove it from gate.args, or set gate.shards to 1." .) -}}
{{- else if or (regexMatch (print $mergeOption "(=|$)") .) (regexMatch (print $mergeOption "$") $previous) (has . (list "--json" "--timing" "--all")) -}}
{{- $merge = append $merge . -}}
{{- else -}}
{{- $shard = append $shard . -}}
{{- if or (regexMatch `^--cluster(=|$)` .) (eq $previous "--cluster") -}}
{{- $merge = append $merge . -}}
{{- end -}}
{{- end -}}
{{- $previous = . -}}
{{- end -}}
{{- dict "shard" $shard "merge" $merge | toJson -}}
{{- end -}}

{{- /* The script of a shard. Kubernetes numbers the pods from 0, and stops them with SIGTERM, which a shell does not pass on. Takes: folder, shards. */ -}}
{{- define "aisbf-check.shard-script" -}}
shard=$((JOB_COMPLETION_INDEX + 1))
rm -f "{{ .folder }}/$shard.ndjson"
aisbf-check gate --shard "$shard/{{ .shards }}" --seed "$RUN_ID" --record "{{ .folder }}/$shard.ndjson" --junit /dev/null "$@" &
trap 'kill $!; wait $!; exit 143' TERM
# 1 and 2 are results, which the merge decides on.
wait $! || [ $? -le 2 ]
{{- end -}}

{{- /* An Indexed Job, and the merge that Helm starts after it. Takes: run (what aisbf-check.job takes, without args), args, shards. */ -}}
{{- define "aisbf-check.shards-and-merge" -}}
{{- if not .run.claim -}}
{{- fail "Failed to render the chart: the shards have no volume for their records. Please name a PersistentVolumeClaim with gate.existingClaim." -}}
{{- end -}}
{{- $args := include "aisbf-check.shard-args" .args | fromJson -}}
{{- $folder := print "shards/" .run.name -}}
{{- $records := list -}}
{{- range until .shards -}}
{{- $records = append $records (printf "%s/%d.ndjson" $folder (add1 .)) -}}
{{- end -}}

{{- $shards := dict "shards" .shards "args" $args.shard -}}
{{- /* `helm test --logs` needs a pod with the name of each hook. */ -}}
{{- $_ := set $shards "name" (ternary .run.name (print .run.name "-shard") (has "test" .run.hooks)) -}}
{{- $_ := set $shards "command" (list "sh" "-c" (include "aisbf-check.shard-script" (dict "folder" $folder "shards" .shards)) "shard") -}}
{{- $_ := set $shards "env" (include "aisbf-check.run-id" "metadata.labels['batch.kubernetes.io/controller-uid']" | fromYamlArray) -}}

{{- $merge := dict "weight" 1 "env" (include "aisbf-check.run-id" "metadata.uid" | fromYamlArray) -}}
{{- $_ := set $merge "args" (concat (list "merge") $records (list "--record" "reports/merged-$(RUN_ID).ndjson" "--report" "junit") $args.merge) -}}

{{ include "aisbf-check.job" (merge $shards .run) }}
{{ include "aisbf-check.verdict" (merge $merge .run) }}
{{- end -}}

{{- /* The variable RUN_ID, which is new for each run. Takes the path of a field of the pod. */ -}}
{{- define "aisbf-check.run-id" -}}
- { name: RUN_ID, valueFrom: { fieldRef: { fieldPath: {{ quote . }} } } }
{{- end -}}
