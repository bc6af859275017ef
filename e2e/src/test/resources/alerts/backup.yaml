# Timelines for the backup alerts, one sample a minute. AlertRulesCheck runs them with "promtool test rules".
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: the lag exceeds three times the node's own objective for ten minutes
    interval: 1m
    input_series:
      - {series: 'kvstore_archive_lag_seconds{pod="behind"}', values: 91x20 5x10}
      - {series: 'kvstore_archive_rpo_seconds{pod="behind"}', values: 30x30}
      - {series: 'kvstore_archive_lag_seconds{pod="at-the-limit"}', values: 90x30}
      - {series: 'kvstore_archive_rpo_seconds{pod="at-the-limit"}', values: 30x30}
      - {series: 'kvstore_archive_lag_seconds{pod="hourly"}', values: 1200x30}
      - {series: 'kvstore_archive_rpo_seconds{pod="hourly"}', values: 3600x30}
      - {series: 'kvstore_archive_lag_seconds{pod="no-archive"}', values: 0x30}
      - {series: 'kvstore_archive_rpo_seconds{pod="no-archive"}', values: 0x30}
    promql_expr_test:
      - {eval_time: 9m, exp_samples: [], expr: &lagging 'count by (pod) (ALERTS{alertname="KvArchiveLagging", alertstate="firing"})'}
      - {eval_time: 11m, exp_samples: [{labels: '{pod="behind"}', value: 1}], expr: *lagging}
      - {eval_time: 22m, exp_samples: [], expr: *lagging}
  - name: a failed backup alerts until the next one completes, although its KvBackup remains
    interval: 1m
    input_series:
      - {series: 'kvcluster_last_backup_failed{namespace="a", cluster="c"}', values: 0x4 1x60 0x10}
      - {series: 'kvcluster_backups{namespace="a", cluster="c", state="Failed"}', values: 0x4 1x71}
    promql_expr_test:
      - {eval_time: 4m, exp_samples: [], expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})'}
      - {eval_time: 60m, exp_samples: [{labels: '{alertname="KvBackupFailed"}', value: 1}], expr: *firing}
      - {eval_time: 70m, exp_samples: [], expr: *firing}
  - name: a damaged backup alerts until it is repaired or deleted
    interval: 1m
    input_series:
      - {series: 'kvcluster_backups{namespace="a", cluster="c", state="Damaged"}', values: 0x4 2x60 0x10}
      - {series: 'kvcluster_backups{namespace="a", cluster="c", state="Completed"}', values: 3x76}
    promql_expr_test:
      - {eval_time: 4m, exp_samples: [], expr: *firing}
      - {eval_time: 60m, exp_samples: [{labels: '{alertname="KvBackupDamaged"}', value: 1}], expr: *firing}
      - {eval_time: 70m, exp_samples: [], expr: *firing}
  - name: a running cluster alerts without a recovery point, and with a connected but incomplete standby
    interval: 1m
    input_series:
      - {series: 'kvcluster_operator_recoverable{namespace="a", cluster="c"}', values: 0x20 1x10}
      - {series: 'kvcluster_operator_linked{namespace="a", cluster="c"}', values: 0x10 1x20}
      - {series: 'kvstore_link_up{namespace="a", cluster="c", pod="c-0"}', values: 1x30}
      - {series: 'kvcluster_operator_recoverable{namespace="a", cluster="stopped"}', values: 0x30}
      - {series: 'kvcluster_operator_stopped{namespace="a", cluster="stopped"}', values: 1x30}
    promql_expr_test:
      - {eval_time: 8m, exp_samples: [{labels: '{alertname="KvStandbyIncomplete"}', value: 1}], expr: *firing}
      - {eval_time: 16m, exp_samples: [{labels: '{alertname="KvNotRecoverable"}', value: 1}], expr: *firing}
      - {eval_time: 25m, exp_samples: [], expr: *firing}
