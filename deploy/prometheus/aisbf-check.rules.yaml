# Alert rules for what `--report openmetrics` writes. `aisbf-check explain metrics` describes the metrics; aisbf-check.rules.test.yaml has their unit tests.
groups:
  - name: aisbf-check
    rules:
      # Title and first check may change from run to run ("expires in 5 days"): as labels they would make a new alert each time.
      - alert: AisbfFinding
        expr: max without (title, first_check) (aisbf_check_finding{severity=~"error|critical"}) == 1
        labels: { severity: critical }
        annotations: &cause
          summary: >-
            {{ with printf "aisbf_check_finding{cluster=%q,finding=%q,suspects=%q}" .Labels.cluster .Labels.finding .Labels.suspects | query
            }}{{ . | first | label "title" }}{{ end }} ({{ .Labels.cluster }})
          description: >-
            {{ with printf "aisbf_check_finding{cluster=%q,finding=%q,suspects=%q}" .Labels.cluster .Labels.finding .Labels.suspects | query
            }}{{ . | first | label "first_check" }}{{ end }}
            To read more: npx --no-install aisbf-check explain {{ .Labels.finding }}

      - alert: AisbfFindingWarning
        expr: max without (title, first_check) (aisbf_check_finding{severity="warning"}) == 1
        labels: { severity: warning }
        annotations: *cause

      - alert: AisbfCheckInconclusive
        expr: aisbf_check_exit_code == 2
        labels: { severity: warning }
        annotations:
          summary: The last run of aisbf-check was inconclusive ({{ .Labels.cluster }})
          description: A required check could not be evaluated. The report of the run names it, and what to declare or permit.

      - alert: AisbfCheckMissing
        expr: time() - max by (cluster, scope) (aisbf_check_started_timestamp_seconds) > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: aisbf-check has not reported for {{ humanizeDuration .Value }} ({{ .Labels.cluster }})
          description: It runs every 24 hours. Look at the job that starts it, and at where it sends its metrics.

      # Of a cluster that never reported, or whose metrics are gone, there is no age.
      - alert: AisbfCheckAbsent
        expr: absent(aisbf_check_started_timestamp_seconds)
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: Prometheus has no metrics of aisbf-check
          description: Look at the job that starts it, and at where it sends its metrics.
