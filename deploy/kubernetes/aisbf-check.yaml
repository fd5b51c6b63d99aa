# A nightly run of aisbf-check, for those without Helm. Written from the chart by scripts/plain-manifest.mjs.
#
#   kubectl create secret generic aisbf-check --from-literal=SHOP_TOKEN=...
#   kubectl apply -f aisbf-check.yaml
#
# Change first: the cluster file (nodes, identities, routes), and the image.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: aisbf-check
  labels:
    app.kubernetes.io/name: aisbf-check
    app.kubernetes.io/instance: aisbf-check
    app.kubernetes.io/version: "0.3.0"
data:
  aisbf-check.yaml: |
    name: shop
    nodes: [{ dns: "http://aisbf-headless:17765", count: 3 }]
    identities: [{ username: shop, token: "${SHOP_TOKEN}" }]
    routes: ["autoselect/chat-default"]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: aisbf-check
  labels:
    app.kubernetes.io/name: aisbf-check
    app.kubernetes.io/instance: aisbf-check
    app.kubernetes.io/version: "0.3.0"
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 2Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: aisbf-check
  labels:
    app.kubernetes.io/name: aisbf-check
    app.kubernetes.io/instance: aisbf-check
    app.kubernetes.io/version: "0.3.0"
spec:
  schedule: "0 3 * * *"
  suspend: false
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
        metadata:
          labels:
            app.kubernetes.io/name: aisbf-check
            app.kubernetes.io/instance: aisbf-check
        spec:
          # A finding is a result: running again would not change it.
          restartPolicy: Never
          # After SIGTERM a run removes its rows, closes its record and prints what it knows.
          terminationGracePeriodSeconds: 60
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: aisbf-check
              image: "registry.example/aisbf-check:0.3.0"
              imagePullPolicy: IfNotPresent
              args:
                - nightly
              workingDir: /data
              env:
                - { name: AISBF_CHECK_CLUSTER, value: /etc/aisbf-check/aisbf-check.yaml }
              envFrom:
                - secretRef: { name: aisbf-check }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ ALL ] }
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 100m
                  memory: 256Mi
              volumeMounts:
                - { name: cluster-file, mountPath: /etc/aisbf-check, readOnly: true }
                - { name: data, mountPath: /data }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: cluster-file
              configMap:
                name: aisbf-check
            - name: data
              persistentVolumeClaim:
                claimName: aisbf-check
            - name: tmp
              emptyDir: {}
