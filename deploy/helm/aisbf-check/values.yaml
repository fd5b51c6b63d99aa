# Every value is described in values.schema.json, which helm checks; `aisbf-check explain kubernetes` explains how they belong together.

image:
  # Where your nodes pull the image from. Required.
  repository: ""
  # The release of aisbf-check; empty: that of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The cluster file: --set-file clusterFile=aisbf-check.yaml
clusterFile: ""
# Its specs, and the schemas, prompts and uploads that they name, by their path from the cluster file:
# --set-file files.specs/support-bot.yaml=specs/support-bot.yaml
files: {}
# Instead of both, a ConfigMap that has the cluster file under the key aisbf-check.yaml.
existingConfigMap: ""
# The most that clusterFile and files may have together. 0 means what always fits into a Helm release: 380 kB, 253 with one gate, 190 with two.
maxFilesKb: 0

# A Secret whose keys are the variables that the cluster file names: OPS_TOKEN, MYSQL_PASSWORD.
existingSecret: ""

nightly:
  enabled: true
  schedule: "0 3 * * *"
  # As in the tz database: Europe/Vienna. Empty: that of the Kubernetes controller, mostly UTC.
  timeZone: ""
  suspend: false
  # More options of the command: [--allow, "spends,mutates", --keep-records, 90d]. Without any it only reads, and deletes no record.
  args: []

# A run that fails the `helm upgrade` of the release that has this chart if it finds an error.
gate:
  enabled: false
  # post-upgrade tests the new nodes, and pre-upgrade the old ones. Also: post-install, test (`helm test`).
  hooks: [pre-upgrade]
  # More options of the command: [--quick, --allow, spends, --wait, 5m]. Without --allow spends, a spec or route that chats fails the gate.
  args: []
  # A PersistentVolumeClaim that keeps the records and the JUnit report. Without one, only the log remains.
  existingClaim: ""
  # The number of pods that share the tests. More than 1 needs existingClaim. Chats that can reach the same provider stay in one pod.
  shards: 1
  # Seconds after which it counts as failed, including the waits for limits.chatsPerMinute.
  # Raise the --timeout of helm too: its default is 5 minutes.
  activeDeadlineSeconds: 3600

metrics:
  # http://pushgateway.monitoring:9091, or http://me:$(PUSH_PASSWORD)@... with that variable in existingSecret.
  pushgateway: ""
  # false: without the series of single tests.
  testCases: true

# Records, reports and the history of the nightly runs.
persistence:
  enabled: true
  existingClaim: ""
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 2Gi

networkPolicy:
  enabled: false
  # What the pods may reach; the default is everything. Nothing may ever connect to them.
  egress:
    - {}

resources:
  requests: { cpu: 100m, memory: 256Mi }
  limits: { memory: 1Gi }

# Variables beside those of existingSecret, as in a container: [{ name: NODE_EXTRA_CA_CERTS, value: /certificates/ca.pem }]
env: []
volumes: []
volumeMounts: []

podAnnotations: {}
podLabels: {}
serviceAccountName: ""
nodeSelector: {}
tolerations: []
affinity: {}
