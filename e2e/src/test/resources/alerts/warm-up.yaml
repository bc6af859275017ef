# Timelines for warm-ups. AlertRulesCheck runs them with "promtool test rules". Time starts at 0.
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: a failed warm-up alerts for a quarter of an hour, even if it failed before the first scrape
    interval: 1m
    input_series:
      - {series: 'kvstore_warm_ups_total{namespace="a", cluster="early", pod="0", result="failed"}', values: _x5 1x40}
      - {series: 'kvstore_warm_ups_total{namespace="a", cluster="late", pod="0", result="failed"}', values: 0x4 1x40}
      - {series: 'kvstore_warm_ups_total{namespace="a", cluster="slow", pod="0", result="failed"}', values: 0x45}
      - {series: 'kvstore_warm_ups_total{namespace="a", cluster="slow", pod="0", result="time-limit"}', values: 0x4 1x40}
    promql_expr_test:
      - {eval_time: 4m, exp_samples: [], expr: &firing 'count by (cluster) (ALERTS{alertstate="firing"})'}
      - {eval_time: 6m, exp_samples: [{labels: '{cluster="early"}', value: 1}, {labels: '{cluster="late"}', value: 1}], expr: *firing}
      - {eval_time: 25m, exp_samples: [], expr: *firing}
  - name: the longest warm-up of a new cluster raises no alert, but an outage after it does
    interval: 1m
    input_series:
      - {series: 'kvcluster_operator_available{namespace="a", cluster="new"}', values: 0x20}
      - {series: 'kvcluster_operator_awaiting_warm_up{namespace="a", cluster="new"}', values: 1x10 0x10}
      - {series: 'kvstore_ready{namespace="a", cluster="new", pod="0"}', values: 1x20}
    promql_expr_test:
      - {eval_time: 10m, exp_samples: [], expr: *firing}
      - {eval_time: 13m, exp_samples: [{labels: '{cluster="new"}', value: 1}], expr: *firing}
