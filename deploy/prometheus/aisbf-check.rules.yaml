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
          description: A required check could not be evaluated, or the run could not start. The log of the job says what to declare, permit or correct.

      # A Pushgateway loses its series when it restarts, so the rule looks back 7 days. A series is replaced and not lost if its
      # `instance` has a recent run under another name or filter. All files of a node exporter share one `instance`, so that other
      # series must have begun later, or be a full run of the same cluster.
      # A narrowed run has a `scope`, and may be a single experiment. It counts as a job only if it ran on several days, or if its
      # series remains and its cluster has no other run.
      - alert: AisbfCheckMissing
        expr: |
          time() - max by (cluster, scope) (
            aisbf_check_started_timestamp_seconds
            or (
              max_over_time(aisbf_check_started_timestamp_seconds[7d])
              unless max_over_time(aisbf_check_started_timestamp_seconds[7d]) < ignoring (cluster, scope) group_left ()
                max without (cluster, scope) (
                  min_over_time(aisbf_check_started_timestamp_seconds{instance!=""}[7d])
                  and time() - aisbf_check_started_timestamp_seconds <= 26 * 3600
                )
              unless ignoring (scope) time() - aisbf_check_started_timestamp_seconds{instance!="",scope=""} <= 26 * 3600
            )
          ) > 26 * 3600
          and on (cluster, scope) (
            max_over_time(aisbf_check_started_timestamp_seconds{scope=""}[7d])
            or max_over_time(aisbf_check_started_timestamp_seconds[7d]) - min_over_time(aisbf_check_started_timestamp_seconds[7d]) > 20 * 3600
            or (aisbf_check_started_timestamp_seconds unless on (cluster) time() - aisbf_check_started_timestamp_seconds <= 26 * 3600)
          )
        labels: { severity: warning }
        annotations:
          summary: aisbf-check has not reported for {{ humanizeDuration .Value }} ({{ .Labels.cluster }})
          description: It runs every 24 hours. Look at the job that starts it, and at where it sends its metrics.

      # A cluster that never reported has no age.
      - alert: AisbfCheckAbsent
        expr: absent(aisbf_check_started_timestamp_seconds)
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: Prometheus has no metrics of aisbf-check
          description: Look at the job that starts it, and at where it sends its metrics.
