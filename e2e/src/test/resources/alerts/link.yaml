# Timelines for the link alerts, one sample a minute. AlertRulesCheck runs them with "promtool test rules".
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: one disconnected node alerts after five minutes, and a short outage does not
    interval: 1m
    input_series:
      - {series: 'kvstore_link_up{namespace="a", cluster="down", pod="0"}', values: 0x10 1x5}
      - {series: 'kvstore_link_up{namespace="a", cluster="down", pod="1"}', values: 1x16}
      - {series: 'kvstore_link_up{namespace="a", cluster="brief", pod="0"}', values: 1x2 0x3 1x9}
    promql_expr_test:
      - {eval_time: 4m, exp_samples: [], expr: &firing 'count by (alertname, cluster) (ALERTS{alertstate="firing"})'}
      - {eval_time: 6m, exp_samples: [{labels: '{alertname="KvLinkDown", cluster="down"}', value: 1}], expr: *firing}
      - {eval_time: 12m, exp_samples: [], expr: *firing}
  - name: lag alerts after the initial copy, and without the operator's metrics
    interval: 1m
    input_series:
      - {series: 'kvstore_link_lag_seconds{namespace="a", cluster="new", direction="send"}', values: 600x20 1x5}
      - {series: 'kvcluster_operator_link_copying{namespace="a", cluster="new"}', values: 1x10 0x15}
      - {series: 'kvstore_link_lag_seconds{namespace="a", cluster="alone", direction="receive"}', values: 61x7 1x18}
      - {series: 'kvstore_link_lag_seconds{namespace="a", cluster="at-the-limit", direction="send"}', values: 60x26}
    promql_expr_test:
      - {eval_time: 5m, exp_samples: [{labels: '{alertname="KvLinkLagging", cluster="alone"}', value: 1}], expr: *firing}
      - {eval_time: 15m, exp_samples: [{labels: '{alertname="KvLinkLagging", cluster="new"}', value: 1}], expr: *firing}
      - {eval_time: 23m, exp_samples: [], expr: *firing}
  - name: the collection delay alerts above one day
    interval: 1m
    input_series:
      - {series: 'kvstore_link_collection_delay_seconds{namespace="a", cluster="c"}', values: 85200+60x40 30x5}
    promql_expr_test:
      - {eval_time: 20m, exp_samples: [], expr: *firing}
      - {eval_time: 35m, exp_samples: [{labels: '{alertname="KvLinkDelaysCollection", cluster="c"}', value: 1}], expr: *firing}
      - {eval_time: 43m, exp_samples: [], expr: *firing}
  - name: a secondary is reported as unavailable only if it has an outage besides its initial copy
    interval: 1m
    input_series:
      - {series: 'kvcluster_operator_available{namespace="a", cluster="c"}', values: 0x20}
      - {series: 'kvcluster_operator_awaiting_copy{namespace="a", cluster="c"}', values: 1x10 0x9}
      - {series: 'kvcluster_operator_link_copying{namespace="a", cluster="c"}', values: 1x20}
    promql_expr_test:
      - {eval_time: 10m, exp_samples: [], expr: *firing}
      - {eval_time: 15m, exp_samples: [{labels: '{alertname="KvClusterUnavailable", cluster="c"}', value: 1}], expr: *firing}
