# Timelines for the security alerts. AlertRulesCheck runs them with "promtool test rules". Time starts at 0.
rule_files: [../../../../../helm/kvcluster/alerts/kvcluster.yaml]
evaluation_interval: 1m
tests:
  - name: a certificate alerts 30 days before it expires, on a node or in a stopped cluster, until it is renewed
    interval: 1m
    input_series:
      # 2595600 is 30 days and 1 hour.
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="c", pod="0", certificate="server"}', values: 2595600x140 7776000x10}
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="c", pod="1", certificate="server"}', values: 7776000x151}
      - {series: 'kvcluster_operator_certificate_expiry_timestamp_seconds{namespace="a", cluster="c", certificate="server"}', values: 7776000x151}
      - {series: 'kvcluster_operator_certificate_expiry_timestamp_seconds{namespace="a", cluster="stopped", certificate="ca"}', values: 86400x100 315360000x50}
    promql_expr_test:
      - {eval_time: 55m, exp_samples: [{labels: '{alertname="KvCertificateExpiring", cluster="stopped"}', value: 1}], expr: &firing 'count by (alertname, cluster) (ALERTS{alertstate="firing"})'}
      - {eval_time: 130m, exp_samples: [{labels: '{alertname="KvCertificateExpiring", cluster="c"}', value: 1}], expr: *firing}
      - {eval_time: 145m, exp_samples: [], expr: *firing}
  - name: a new unsafe setting alerts for an hour, and one that a cluster always had does not
    interval: 1m
    input_series:
      - {series: 'kvcluster_operator_unsafe_settings{namespace="a", cluster="opened"}', values: 0x10 1x90}
      - {series: 'kvcluster_operator_unsafe_settings{namespace="a", cluster="open"}', values: 2x101}
    promql_expr_test:
      - {eval_time: 20m, exp_samples: [{labels: '{alertname="KvUnsafeSettingAdded", cluster="opened"}', value: 1}], expr: *firing}
      - {eval_time: 80m, exp_samples: [], expr: *firing}
  - name: a short-lived certificate alerts only in the last quarter of its lifetime
    interval: 1m
    input_series:
      # Valid for 4 hours. cert-manager would renew it after 160 minutes.
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="c", certificate="server"}', values: 14400x200}
      - {series: 'kvstore_certificate_lifetime_seconds{namespace="a", cluster="c", certificate="server"}', values: 14400x200}
      - {series: 'kvcluster_operator_certificate_expiry_timestamp_seconds{namespace="a", cluster="stopped", certificate="server"}', values: 14400x200}
      - {series: 'kvcluster_operator_certificate_lifetime_seconds{namespace="a", cluster="stopped", certificate="server"}', values: 14400x200}
    promql_expr_test:
      - {eval_time: 175m, exp_samples: [], expr: *firing}
      - eval_time: 195m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvCertificateExpiring", cluster="c"}', value: 1}
          - {labels: '{alertname="KvCertificateExpiring", cluster="stopped"}', value: 1}
  - name: renewal is overdue a week after it was due, or when the operator says so
    interval: 1m
    input_series:
      # 327 and 335 days.
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="late", certificate="node"}', values: 28252800x70}
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="due", certificate="node"}', values: 28944000x70}
      - {series: 'kvstore_certificate_expiry_timestamp_seconds{namespace="a", cluster="due", certificate="server"}', values: 7776000x70}
      - {series: 'kvcluster_operator_certificate_renewal_overdue{namespace="a", cluster="due"}', values: 0x70}
      - {series: 'kvcluster_operator_certificate_renewal_overdue{namespace="a", cluster="stopped"}', values: 1x70}
    promql_expr_test:
      - {eval_time: 30m, exp_samples: [], expr: *firing}
      - eval_time: 65m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvCertificateRenewalOverdue", cluster="late"}', value: 1}
          - {labels: '{alertname="KvCertificateRenewalOverdue", cluster="stopped"}', value: 1}
  - name: repeated reload failures alert, and a single one does not
    interval: 1m
    input_series:
      - {series: 'kvstore_security_reload_failures_total{namespace="a", cluster="stuck", pod="0"}', values: 0+12x20 240x10}
      - {series: 'kvstore_security_reload_failures_total{namespace="a", cluster="once", pod="0"}', values: 0 1x30}
    promql_expr_test:
      - {eval_time: 3m, exp_samples: [], expr: *firing}
      - {eval_time: 13m, exp_samples: [{labels: '{alertname="KvSecurityReloadFailing", cluster="stuck"}', value: 1}], expr: *firing}
      - {eval_time: 28m, exp_samples: [], expr: *firing}
  - name: only sustained and enforced rejections alert
    interval: 1m
    input_series:
      - {series: 'kvstore_auth_rejections_total{namespace="a", cluster="locked-out", reason="FORBIDDEN", enforced="true"}', values: 0+60x30}
      - {series: 'kvstore_auth_rejections_total{namespace="a", cluster="permissive", reason="FORBIDDEN", enforced="false"}', values: 0+60x30}
      - {series: 'kvstore_auth_rejections_total{namespace="a", cluster="burst", reason="FORBIDDEN", enforced="true"}', values: 0x7 5000x22}
      - {series: 'kvstore_auth_rejections_total{namespace="a", cluster="rare", reason="FORBIDDEN", enforced="true"}', values: 0+1x30}
    promql_expr_test:
      - {eval_time: 10m, exp_samples: [], expr: *firing}
      - {eval_time: 25m, exp_samples: [{labels: '{alertname="KvClientsRejected", cluster="locked-out"}', value: 1}], expr: *firing}
