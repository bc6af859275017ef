# Timelines for KvClusterDown, one sample a minute. AlertRulesCheck runs them with "promtool test rules".
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: all nodes are unreachable for three hours
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 0x190}
    promql_expr_test:
      - {eval_time: 10m, exp_samples: [{value: 0}], expr: &firing 'count(ALERTS{alertname="KvClusterDown", alertstate="firing", severity="critical"}) or vector(0)'}
      - {eval_time: 13m, exp_samples: [{value: 1}], expr: *firing}
      - {eval_time: 180m, exp_samples: [{value: 1}], expr: *firing}
  - name: all pods are gone, and the operator is not scraped
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 1}], expr: *firing}
      - {eval_time: 65m, exp_samples: [{value: 1}], expr: *firing}
      - {eval_time: 75m, exp_samples: [{value: 0}], expr: *firing}
  - name: all pods and the operator are gone
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'kvcluster_operator_stopped{job="operator", namespace="a", cluster="c"}', values: 0x10 stale}
      - {series: 'kvcluster_operator_api_errors_total{job="operator", code="0"}', values: 0x10 stale}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 1}], expr: *firing}
  - name: all pods are gone, and the operator still reports the cluster
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'kvcluster_operator_stopped{job="operator", namespace="a", cluster="c"}', values: 0x60}
      - {series: 'kvcluster_operator_api_errors_total{job="operator", code="0"}', values: 0x60}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 1}], expr: *firing}
  - name: all nodes are unready, then one recovers
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 0x9 1x10}
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-1"}', values: 1x10 0x30}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x40}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 1}], expr: *firing}
      - {eval_time: 22m, exp_samples: [{value: 0}], expr: *firing}
  - name: one node remains
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-1"}', values: 1x30}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 0x20}
    promql_expr_test:
      - {eval_time: 20m, exp_samples: [{value: 0}], expr: *firing}
  - name: a new cluster has not served yet
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 0x30}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x30}
    promql_expr_test:
      - {eval_time: 20m, exp_samples: [{value: 0}], expr: *firing}
  - name: the cluster is stopped
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'kvcluster_operator_stopped{job="operator", namespace="a", cluster="c"}', values: 0x10 1x190}
      - {series: 'kvcluster_operator_api_errors_total{job="operator", code="0"}', values: 0x200}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 0}], expr: *firing}
      - {eval_time: 180m, exp_samples: [{value: 0}], expr: *firing}
  - name: the cluster is deleted
    interval: 1m
    input_series:
      - {series: 'kvstore_ready{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'up{namespace="a", cluster="c", pod="c-0"}', values: 1x10 stale}
      - {series: 'kvcluster_operator_stopped{job="operator", namespace="a", cluster="c"}', values: 0x10 stale}
      - {series: 'kvcluster_operator_api_errors_total{job="operator", code="0"}', values: 0x200}
    promql_expr_test:
      - {eval_time: 13m, exp_samples: [{value: 0}], expr: *firing}
      - {eval_time: 69m, exp_samples: [{value: 0}], expr: *firing}
      - {eval_time: 180m, exp_samples: [{value: 0}], expr: *firing}
