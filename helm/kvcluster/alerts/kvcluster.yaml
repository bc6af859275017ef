# Prometheus rules. The chart wraps them into a PrometheusRule (metrics.alerts); a plain Prometheus loads this file as it is.
groups:
  - name: kvcluster
    rules:
      - alert: KvConsistencyViolation
        expr: increase(kvstore_consistency_violations_total[10m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} met a {{ $labels.kind }}"
          description: "What must never happen happened. Keep the logs and the volumes of all nodes of the cluster before anything is restarted."
      - alert: KvNodeNotReady
        expr: kvstore_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} serves no clients"
          description: "Its /health/ready tells phase and message; the KvCluster's blockedBy tells what the operator waits for."
      - alert: KvPeersDown
        expr: kvstore_peers_up < kvstore_peers
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} does not hear all its peers"
          description: "Several nodes with this alert and all pods running: a network partition. One node missing everywhere: that node."
      - alert: KvUnderReplicated
        expr: max by (namespace, cluster) (kvstore_under_replicated_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} in {{ $labels.namespace }} has partitions with too few live replicas"
          description: "One more node lost may take reads and writes at quorum away."
      - alert: KvQuorumFailures
        expr: sum by (namespace, cluster) (rate(kvstore_quorum_failures_total[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Operations on {{ $labels.cluster }} in {{ $labels.namespace }} fail for lack of replicas"
          description: "Too few replicas answer for the level that clients ask."
      - alert: KvUnknownOutcomes
        expr: sum by (namespace, cluster) (rate(kvstore_operations_total{outcome="unknown"}[5m])) / sum by (namespace, cluster) (rate(kvstore_operations_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the operations on {{ $labels.cluster }} in {{ $labels.namespace }} end unknown"
          description: "Nodes or disks are slower than the clients' deadlines."
      - alert: KvOverloaded
        expr: sum by (namespace, cluster, pod) (rate(kvstore_overload_rejections_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} refuses work"
          description: "A queue or bound is full: more load than the node takes."
      - alert: KvRingEpochsDiffer
        expr: max by (namespace, cluster) (kvstore_ring_epoch) - min by (namespace, cluster) (kvstore_ring_epoch) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.cluster }} in {{ $labels.namespace }} use different rings"
          description: "A node does not hear of the newest ring."
      - alert: KvDiskAlmostFull
        expr: kvstore_disk_free_bytes / kvstore_disk_total_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.pod }} in {{ $labels.namespace }} is almost full"
          description: "Let the volume grow (spec.storage.size) before writes are refused."
      - alert: KvDiskFull
        expr: kvstore_disk_full > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} refuses writes: its disk is full"
          description: "Reads go on, and writes come back by themselves when there is space."
      - alert: KvSlowFsync
        expr: histogram_quantile(0.99, sum by (le, namespace, cluster, pod) (rate(kvstore_log_fsync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.pod }} in {{ $labels.namespace }} is slow"
          description: "99 of 100 fsyncs should take less than half a second; every write waits for one."
      - alert: KvClockOffset
        expr: abs(kvstore_clock_offset_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Clocks of {{ $labels.pod }} in {{ $labels.namespace }} and a peer differ by more than half a second"
          description: "At 2 s the node stops coordinating. Check the time service of the hosts."
      - alert: KvClockOutOfStep
        expr: kvstore_clock_out_of_step > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} coordinates nothing: its clock is out of step"
          description: "It differs by more than 2 s from a majority. Check the time service of its host."
      - alert: KvCorruptRecords
        expr: increase(kvstore_corrupt_records_total[1h]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} found damaged records"
          description: "They are repaired from other replicas; a disk that does this again should be replaced."
      - alert: KvPossibleLoss
        expr: increase(kvstore_possible_losses_total[10m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} may have lost acknowledged writes"
          description: "A partition lost records, and too few replicas could vouch for them. Keep the volumes of all nodes; compare with a backup."
      - alert: KvSuspectPartitions
        expr: kvstore_suspect_partitions > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} has partitions that wait to be healed"
          description: "They lost records and do not answer until other replicas have vouched for what they hold. Bring all replicas back."
      - alert: KvHintsOld
        expr: kvstore_hint_oldest_seconds > 7200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} keeps writes for a store that has been away for two hours"
          description: "After three hours an exchange has to bring them. Bring the missing node back."
      - alert: KvReplicasMayDiffer
        expr: sum by (namespace, cluster) (kvstore_dirty_pairs) > 0 and sum by (namespace, cluster) (rate(kvstore_exchanges_total{result=~"equal|repaired"}[30m])) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Replicas of {{ $labels.cluster }} in {{ $labels.namespace }} may differ, and no exchange ends"
          description: "Exchanges are due and none succeeds: see the Repair row of kvstore-consistency and the nodes' logs."
      - alert: KvGroupsWithoutLeader
        expr: kvstore_groups_without_leader > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} has Raft groups without a leader"
          description: "Strong, conditional and single-leader requests for these partitions fail on this node. The KvCluster's Available condition shows whether the whole cluster is affected. See docs/concepts/failure-modes.md."
      - alert: KvGroupsStalled
        expr: kvstore_groups_stalled > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} leads Raft groups that cannot commit"
          description: "Too few followers are reachable or store new entries. Check their disks and the network. See docs/concepts/failure-modes.md."
      - alert: KvGroupsIncomplete
        expr: kvstore_groups_incomplete > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} has Raft replicas that lost data and have not been restored"
          description: "Another failure can leave these groups without a leader. Keep all members running, and check whether the Available condition reports RecoveryRequired. See docs/concepts/failure-modes.md."
      - alert: KvRaftMemoryHigh
        expr: kvstore_raft_memory_bytes / kvstore_raft_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} uses more than 90% of its Raft memory budget"
          description: "Writes through Raft are refused when the budget is exhausted. Look for slow or missing followers, or give the pods more memory. See docs/concepts/failure-modes.md."
      - alert: KvWritesDiscarded
        expr: increase(kvstore_writes_discarded_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} in {{ $labels.namespace }} discarded acknowledged writes"
          description: "A write at level one or local lost to a value written at level strong, although its timestamp was later. Write such keys at level quorum or strong. See docs/concepts/failure-modes.md."
      - alert: KvClusterUnavailable
        expr: kvcluster_operator_available == 0 unless kvcluster_operator_stopped > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} in {{ $labels.namespace }} is unavailable"
          description: "Some partitions cannot serve a consistency level that is in use. The Available condition gives the cause and the remedy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}. See docs/concepts/failure-modes.md."
      - alert: KvClusterDown
        # Needs only the nodes' metrics. The operator's metrics, if present, exclude stopped and deleted clusters.
        expr: |
          (
            # A node served within the last hour, or the alert is active and the cluster still has scrape targets.
            max by (namespace, cluster) (max_over_time(kvstore_ready[1h])) > 0
            or max by (namespace, cluster) (ALERTS{alertname="KvClusterDown"}) and on (namespace, cluster) up
          )
          unless on (namespace, cluster) kvstore_ready == 1
          unless on (namespace, cluster) kvcluster_operator_stopped > 0
          unless on (namespace, cluster) (
            # Deleted: the operator is running and no longer reports the cluster.
            (max_over_time(kvcluster_operator_stopped[2h]) and on (job) kvcluster_operator_api_errors_total)
            unless on (namespace, cluster) kvcluster_operator_stopped
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster }} in {{ $labels.namespace }} is serving"
          description: "All nodes are unready, unreachable or gone. Check kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }} and the cluster's pods. See docs/concepts/failure-modes.md."
      - alert: KvOperatorMemberLost
        expr: kvcluster_operator_members_live < kvcluster_operator_members unless kvcluster_operator_stopped > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} in {{ $labels.namespace }} misses a member"
          description: "The operator does not hear of all members; status.blockedBy tells more."
      - alert: KvOperatorApiErrors
        expr: sum(rate(kvcluster_operator_api_errors_total[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The operator is refused by the API server"
          description: "Its log names the calls and the codes."
