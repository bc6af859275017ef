# Timelines for the index alert. AlertRulesCheck runs them with "promtool test rules". Time starts at 0.
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: an index that is often full alerts until it catches up, unless the disk is full
    interval: 1m
    input_series:
      - {series: 'kvstore_index_full{namespace="a", cluster="behind", pod="0"}', values: 0x10 1x20 0x30}
      - {series: 'kvstore_index_full{namespace="a", cluster="once", pod="0"}', values: 0x10 1 0x50}
      - {series: 'kvstore_index_full{namespace="a", cluster="full", pod="0"}', values: 1x60}
      - {series: 'kvstore_disk_full{namespace="a", cluster="full", pod="0"}', values: 1x60}
    promql_expr_test:
      - {eval_time: 14m, exp_samples: [], expr: &firing 'count by (cluster) (ALERTS{alertname="KvIndexBehind", alertstate="firing"})'}
      - {eval_time: 19m, exp_samples: [{labels: '{cluster="behind"}', value: 1}], expr: *firing}
      - {eval_time: 45m, exp_samples: [], expr: *firing}
