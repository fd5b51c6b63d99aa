# promtool test rules aisbf-check.rules.test.yaml
rule_files: [aisbf-check.rules.yaml]
evaluation_interval: 1h

tests:
  - name: a finding is one alert, however its title changes, and ends with the finding
    interval: 1h
    input_series:
      - series: 'aisbf_check_finding{cluster="shop",finding="certificate-expired",title="expired 1 day ago",severity="error",layer="node",fix="infrastructure",suspects="node:n3",first_check="Renew it."}'
        values: 1x23 _x48
      - series: 'aisbf_check_finding{cluster="shop",finding="certificate-expired",title="expired 2 days ago",severity="error",layer="node",fix="infrastructure",suspects="node:n3",first_check="Renew it."}'
        values: _x23 1x23 _x24
    alert_rule_test:
      - eval_time: 5h
        alertname: AisbfFinding
        exp_alerts:
          - exp_labels: &labels
              cluster: shop
              finding: certificate-expired
              severity: critical
              layer: node
              fix: infrastructure
              suspects: node:n3
            exp_annotations:
              summary: expired 1 day ago (shop)
              description: "Renew it. To read more: npx --no-install aisbf-check explain certificate-expired"
      - eval_time: 30h
        alertname: AisbfFinding
        exp_alerts:
          - exp_labels: *labels
            exp_annotations:
              summary: expired 2 days ago (shop)
              description: "Renew it. To read more: npx --no-install aisbf-check explain certificate-expired"
      - eval_time: 60h
        alertname: AisbfFinding
        exp_alerts: []

  - name: a waived finding is no alert, and a warning has its own severity
    interval: 1h
    input_series:
      - series: 'aisbf_check_finding{cluster="shop",finding="provider-down",title="Provider beta is down",severity="error",suspects="provider:beta",first_check="Call it."}'
        values: 0x10
      - series: 'aisbf_check_finding{cluster="shop",finding="cache-responds-late",title="The shared Redis responds late",severity="warning",suspects="",first_check="Look at its load."}'
        values: 1x10
    alert_rule_test:
      - eval_time: 5h
        alertname: AisbfFinding
        exp_alerts: []
      - eval_time: 5h
        alertname: AisbfFindingWarning
        exp_alerts:
          - exp_labels: { cluster: shop, finding: cache-responds-late, severity: warning }
            exp_annotations:
              summary: The shared Redis responds late (shop)
              description: "Look at its load. To read more: npx --no-install aisbf-check explain cache-responds-late"

  - name: an inconclusive run is no passed one
    interval: 1h
    input_series:
      - { series: 'aisbf_check_exit_code{cluster="shop"}', values: 0x4 2x4 }
    alert_rule_test:
      - { eval_time: 2h, alertname: AisbfCheckInconclusive, exp_alerts: [] }
      - eval_time: 8h
        alertname: AisbfCheckInconclusive
        exp_alerts:
          - exp_labels: { cluster: shop, severity: warning }
            exp_annotations:
              summary: The last run of aisbf-check was inconclusive (shop)
              description: A required check could not be evaluated, or the run could not start. The log of the job says what to declare, permit or correct.

  - name: a Pushgateway keeps the metrics of the last run, so their age tells that none came after it
    interval: 1h
    input_series:
      # Time begins at 0 here.
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop"}', values: 0x40 }
    alert_rule_test:
      - { eval_time: 25h, alertname: AisbfCheckMissing, exp_alerts: [] }
      - eval_time: 30h
        alertname: AisbfCheckMissing
        exp_alerts:
          - exp_labels: { cluster: shop, severity: warning }
            exp_annotations:
              summary: aisbf-check has not reported for 1d 6h 0m 0s (shop)
              description: It runs every 24 hours. Look at the job that starts it, and at where it sends its metrics.
      - { eval_time: 40h, alertname: AisbfCheckAbsent, exp_alerts: [] }

  - name: one of two clusters is missed for 7 days after a Pushgateway has lost its series
    interval: 1h
    input_series:
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop"}', values: 0 0 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="blog"}', values: 0+3600x180 }
    promql_expr_test:
      - { expr: &missed 'count by (cluster, scope) (ALERTS{alertname="AisbfCheckMissing"})', eval_time: 25h, exp_samples: [] }
      - { expr: *missed, eval_time: 27h, exp_samples: [{ labels: '{cluster="shop"}', value: 1 }] }
      - { expr: *missed, eval_time: 168h, exp_samples: [{ labels: '{cluster="shop"}', value: 1 }] }
      - { expr: *missed, eval_time: 170h, exp_samples: [] }

  - name: a single narrowed run is not missed, whether its series stays or not
    interval: 1h
    input_series:
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop"}', values: 0+3600x80 }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop",scope="--node n1"}', values: 0 0 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop",scope="--node n2"}', values: 0x80 }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="trial",scope="--node n1"}', values: 0 0 stale }
    promql_expr_test:
      - { expr: *missed, eval_time: 30h, exp_samples: [] }
      - { expr: *missed, eval_time: 80h, exp_samples: [] }

  - name: a narrowed job is missed if it ran on several days or is the only one, and it hides no missing full run
    interval: 1h
    input_series:
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop"}', values: 0+3600x60 }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="shop",scope="--vantage eu"}', values: 0x23 86400 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="blog",scope="--skip tls"}', values: 0x60 }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="wiki"}', values: 0 0 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{cluster="wiki",scope="--check specs"}', values: 0+3600x60 }
    promql_expr_test:
      - expr: *missed
        eval_time: 60h
        exp_samples:
          - { labels: '{cluster="shop",scope="--vantage eu"}', value: 1 }
          - { labels: '{cluster="blog",scope="--skip tls"}', value: 1 }
          - { labels: '{cluster="wiki"}', value: 1 }

  - name: a job that got a filter or another name is not missed, but a lost or stopped one beside it is
    interval: 1h
    input_series:
      - { series: 'aisbf_check_started_timestamp_seconds{instance="a",cluster="shop"}', values: 0x23 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="a",cluster="shop",scope="--skip tls"}', values: _x24 86400+3600x36 }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="b",cluster="blog"}', values: 0x23 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="b",cluster="news"}', values: _x24 86400+3600x36 }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="b",cluster="stopped"}', values: 0x60 }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="c",cluster="lost"}', values: 0x23 stale }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="c",cluster="neighbour"}', values: 0+3600x60 }
    promql_expr_test:
      - expr: *missed
        eval_time: 60h
        exp_samples:
          - { labels: '{cluster="stopped"}', value: 1 }
          - { labels: '{cluster="lost"}', value: 1 }

  - name: a job that has lost its filter again is not missed
    interval: 1h
    input_series:
      - { series: 'aisbf_check_started_timestamp_seconds{instance="a",cluster="shop"}', values: 0x23 stale _x47 259200+3600x48 }
      - { series: 'aisbf_check_started_timestamp_seconds{instance="a",cluster="shop",scope="--skip tls"}', values: _x24 86400+3600x47 stale }
    promql_expr_test:
      - { expr: *missed, eval_time: 110h, exp_samples: [] }

  - name: no metrics at all
    interval: 1h
    input_series: []
    alert_rule_test:
      - { eval_time: 25h, alertname: AisbfCheckAbsent, exp_alerts: [] }
      - eval_time: 27h
        alertname: AisbfCheckAbsent
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Prometheus has no metrics of aisbf-check
              description: Look at the job that starts it, and at where it sends its metrics.
