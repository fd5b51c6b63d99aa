{{- define "aisbf-check.fullname" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 45 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 45 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "aisbf-check.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "aisbf-check.labels" -}}
{{ include "aisbf-check.selector" . }}
app.kubernetes.io/version: {{ .Values.image.tag | default .Chart.AppVersion | trunc 63 | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- define "aisbf-check.cluster-file" -}}
{{- required "Failed to render the chart: there is no cluster file. Please add --set-file clusterFile=aisbf-check.yaml, or name a ConfigMap with existingConfigMap." .Values.clusterFile | trimPrefix "\ufeff" -}}
{{- end -}}

{{- /* Helm reads YAML 1.1, in which the key `on` means true. So the text is edited, and only a file in flow style is written anew. */ -}}
{{- define "aisbf-check.without-release" -}}
{{- $text := regexReplaceAll `(?m)^["']?release["']? *:.*(\n +.*)*` . "" -}}
{{- if hasKey (fromYaml $text) "release" -}}
{{- omit (fromYaml $text) "release" | toJson -}}
{{- else -}}
{{- $text -}}
{{- end -}}
{{- end -}}

{{- /* Gives a YAML list of path, key and content. --set-file splits a path at its dots, so nested maps are joined again. Takes: files, prefix. */ -}}
{{- define "aisbf-check.files" -}}
{{- range $name, $content := .files }}
{{- $path := print $.prefix $name }}
{{- if kindIs "map" $content }}
{{- include "aisbf-check.files" (dict "files" $content "prefix" (print $path ".")) }}
{{- else if or (isAbs $path) (hasPrefix ".." (clean $path)) }}
{{- fail (printf "Failed to render the chart: %s is outside the folder of the cluster file. Please move it there, or mount it with volumes." $path) }}
{{- else if kindIs "string" $content }}
{{- include "aisbf-check.refuse-corrupted" (dict "path" $path "content" $content) }}
- {{ dict "path" (clean $path) "key" (print "file-" (sha256sum $path | trunc 16)) "content" (b64enc $content) | toJson }}
{{- else if not (kindIs "invalid" $content) }}
{{- fail (printf "Failed to render the chart: files.%s is not a text. Please use --set-file." $path) }}
{{- end }}
{{- end }}
{{- end -}}

{{- /*
Helm stores values as JSON, which turns each byte that is not UTF-8 into U+FFFD. A file that survives JSON unchanged and has that character
has been through it, unless it is a text that uses the character on purpose. Control characters show that a file is binary, but a PDF
may have none. Takes: path, content.
*/ -}}
{{- define "aisbf-check.refuse-corrupted" -}}
{{- if and (contains "\ufffd" .content) (eq .content (list .content | toJson | fromJsonArray | first)) -}}
{{- if regexMatch `^%PDF-|[\x00-\x06\x0e-\x1a\x1c-\x1f]` .content -}}
{{- fail (printf "Failed to render the chart: the binary file %q is corrupted, which happens when Helm reuses the values of an earlier revision. Please pass it again with --set-file." .path) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /*
Helm stores a release in one Secret of 1 MiB, as base64 of gzip. Beside the chart, that holds 760 kB of data that does not compress.
Each file is in it once as a value, once in the ConfigMap, and once more for each gate except that of `helm test`.
*/ -}}
{{- define "aisbf-check.refuse-too-large" -}}
{{- $gates := omit (include "aisbf-check.gates" . | fromJson) (print (include "aisbf-check.fullname" .) "-test") | len -}}
{{- $maxKb := .Values.maxFilesKb | default (div 760 (add 2 $gates)) | int64 -}}
{{- $bytes := len .Values.clusterFile -}}
{{- range include "aisbf-check.files" (dict "files" .Values.files "prefix" "") | fromYamlArray -}}
{{- $bytes = add $bytes (b64dec .content | len) -}}
{{- end -}}
{{- $kb := div (add $bytes 999) 1000 -}}
{{- if gt $kb $maxKb -}}
{{- fail (printf "Failed to render the chart: clusterFile and files have %d kB, and the limit is %d kB, because Helm stores %d copies of them in one Secret. Please mount large files with volumes, or raise maxFilesKb if they are plain text." $kb $maxKb (add 2 $gates)) -}}
{{- end -}}
{{- end -}}

{{- /* The content of a ConfigMap. Files are binary data, so that uploads and UTF-16 arrive unchanged. Takes: clusterFile, files. */ -}}
{{- define "aisbf-check.data" -}}
data:
  aisbf-check.yaml: |
    {{- .clusterFile | trimSuffix "\n" | nindent 4 }}
{{- with include "aisbf-check.files" (dict "files" .files "prefix" "") | fromYamlArray }}
binaryData:
  {{- range . }}
  {{ .key }}: {{ .content | quote }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Gives the hooks of each gate by its name, as JSON. A gate before the upgrade has a cluster file of its own. */ -}}
{{- define "aisbf-check.gates" -}}
{{- $name := include "aisbf-check.fullname" . -}}
{{- $hooks := .Values.gate.hooks -}}
{{- $gates := dict -}}
{{- range ternary $hooks list .Values.gate.enabled -}}
{{- $gate := print $name "-gate" -}}
{{- if eq . "test" -}}
{{- $gate = print $name "-test" -}}
{{- else if and (eq . "pre-upgrade") (gt (len $hooks) 1) -}}
{{- $gate = print $name "-pre-gate" -}}
{{- end -}}
{{- $_ := set $gates $gate (append (get $gates $gate | default list) .) -}}
{{- end -}}
{{- toJson $gates -}}
{{- end -}}

{{- /*
Gives a list of options as JSON. Both --set and YAML's brackets split `spends,mutates` into two items, so the words after the value of
an option that takes a list are joined again. Only a cluster file may stand alone.
*/ -}}
{{- define "aisbf-check.args" -}}
{{- $args := list -}}
{{- $inList := false -}}
{{- $listOption := `^--(allow|check|skip|node|route|identity|tag|report)` -}}
{{- range . -}}
{{- $previous := last $args | default "" -}}
{{- if and $inList (not (regexMatch `^[-/]|^[^=]*\.(ya?ml|json)$` .)) -}}
{{- $args = append (initial $args) (print $previous "," .) -}}
{{- else -}}
{{- $inList = or (regexMatch (print $listOption "$") $previous) (regexMatch (print $listOption "=") .) -}}
{{- $args = append $args . -}}
{{- end -}}
{{- end -}}
{{- toJson $args -}}
{{- end -}}

{{- /* The pod of a run. Takes: context, args (a list), configMap (a name), claim (a name, or none), and optionally command and env (lists). */ -}}
{{- define "aisbf-check.pod" -}}
{{- $values := .context.Values -}}
metadata:
  labels:
    {{- include "aisbf-check.selector" .context | nindent 4 }}
    {{- with $values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # A finding is a result: running again would not change it.
  restartPolicy: Never
  # After SIGTERM a run removes its rows, closes its record and prints what it knows.
  terminationGracePeriodSeconds: 60
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with $values.serviceAccountName }}
  serviceAccountName: {{ . }}
  {{- end }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: aisbf-check
      image: {{ printf "%s:%s" (required "Failed to render the chart: no image is named. Please add --set image.repository=REGISTRY/aisbf-check." $values.image.repository) ($values.image.tag | default .context.Chart.AppVersion) | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      {{- with .command }}
      command:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      args:
        {{- toYaml .args | nindent 8 }}
      workingDir: /data
      env:
        - { name: AISBF_CHECK_CLUSTER, value: /etc/aisbf-check/aisbf-check.yaml }
        {{- with concat (.env | default list) ($values.env | default list) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $values.existingSecret }}
      envFrom:
        - secretRef: { name: {{ . }} }
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      resources:
        {{- toYaml $values.resources | nindent 8 }}
      volumeMounts:
        - { name: cluster-file, mountPath: /etc/aisbf-check, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
        {{- with $values.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: cluster-file
      configMap:
        name: {{ $values.existingConfigMap | default .configMap }}
        {{- with include "aisbf-check.files" (dict "files" $values.files "prefix" "") | fromYamlArray }}
        {{- if $values.existingConfigMap }}
        {{- fail "Failed to render the chart: files cannot be added to existingConfigMap. Please use clusterFile, or put them into that ConfigMap." }}
        {{- end }}
        items:
          - { key: aisbf-check.yaml, path: aisbf-check.yaml }
          {{- range . }}
          - { key: {{ .key }}, path: {{ .path | quote }} }
          {{- end }}
        {{- end }}
    - name: data
      {{- with .claim }}
      persistentVolumeClaim:
        claimName: {{ . }}
      {{- else }}
      emptyDir: {}
      {{- end }}
    - name: tmp
      emptyDir: {}
    {{- with $values.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
