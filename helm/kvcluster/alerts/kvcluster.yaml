# Prometheus alerting rules. A standalone Prometheus can load this file directly. With metrics.alerts=true, the chart wraps it
# in a PrometheusRule and prefixes the runbook links with docsUrl.
groups:
  - name: kvcluster
    rules:
      - alert: KvConsistencyViolation
        expr: increase(kvstore_consistency_violations_total[10m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} detected a consistency violation ({{ $labels.kind }})"
          description: "An internal consistency check failed. Preserve the logs and volumes of all nodes of the cluster before you restart anything."
          runbook_url: "docs/reference/alerts.md#kvconsistencyviolation"
      - alert: KvNodeNotReady
        expr: kvstore_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is not serving clients"
          description: "The node has been unready for 5 minutes. Check the phase and message at its /health/ready endpoint, and status.blockedBy of the KvCluster."
          runbook_url: "docs/reference/alerts.md#kvnodenotready"
      - alert: KvWarmUpFailed
        # A warm-up can fail before the first scrape, which increase() would miss.
        expr: kvstore_warm_ups_total{result="failed"} > 0 unless kvstore_warm_ups_total{result="failed"} offset 15m > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The warm-up of node {{ $labels.namespace }}/{{ $labels.pod }} failed"
          description: "The node serves clients, but its first requests may have been slow. Its log gives the cause."
          runbook_url: "docs/reference/alerts.md#kvwarmupfailed"
      - alert: KvPeersDown
        expr: kvstore_peers_up < kvstore_peers
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} cannot reach all of its peers"
          description: "If all pods are running and several nodes report this, suspect a network partition. If all nodes miss the same peer, check that peer."
          runbook_url: "docs/reference/alerts.md#kvpeersdown"
      - alert: KvUnderReplicated
        expr: max by (namespace, cluster) (kvstore_under_replicated_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has under-replicated partitions"
          description: "Some partitions have had fewer live replicas than the replication factor for 15 minutes. Another node failure may make quorum reads and writes unavailable."
          runbook_url: "docs/reference/alerts.md#kvunderreplicated"
      - alert: KvQuorumFailures
        expr: sum by (namespace, cluster) (rate(kvstore_quorum_failures_total[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Operations on cluster {{ $labels.namespace }}/{{ $labels.cluster }} are failing to reach a quorum"
          description: "Too few replicas respond for the requested consistency level. Check for nodes that are down or unreachable."
          runbook_url: "docs/reference/alerts.md#kvquorumfailures"
      - alert: KvUnknownOutcomes
        expr: sum by (namespace, cluster) (rate(kvstore_operations_total{outcome="unknown"}[5m])) / sum by (namespace, cluster) (rate(kvstore_operations_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of operations on cluster {{ $labels.namespace }}/{{ $labels.cluster }} have an unknown outcome"
          description: "Nodes or disks are too slow for the clients' deadlines. The affected writes may or may not have been applied."
          runbook_url: "docs/reference/alerts.md#kvunknownoutcomes"
      - alert: KvTransactionStuck
        expr: kvstore_transaction_oldest_lock_seconds > 30
        labels: {severity: warning}
        annotations:
          summary: "A transaction has held keys on node {{ $labels.namespace }}/{{ $labels.pod }} for more than 30 seconds"
          description: "Requests for these keys time out. The node's log names the partition that has not finished the transaction."
          runbook_url: "docs/reference/alerts.md#kvtransactionstuck"
      - alert: KvReceiptsNearQuota
        expr: kvstore_receipt_bytes > 0.8 * kvstore_receipt_quota_bytes
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The receipts of idempotency keys on node {{ $labels.namespace }}/{{ $labels.pod }} are near their quota"
          description: "Above it, transactions with large results fail with DISK_FULL. Deleting keys frees no receipt."
          runbook_url: "docs/reference/alerts.md#kvreceiptsnearquota"
      - alert: KvScriptStuck
        expr: kvstore_resp_overdue_scripts > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A Lua script occupies a thread of node {{ $labels.namespace }}/{{ $labels.pod }} beyond its deadline"
          description: "A node has two script threads. When both are occupied, its scripts time out until the pod restarts."
          runbook_url: "docs/reference/alerts.md#kvscriptstuck"
      - alert: KvRedisCommandsRefused
        expr: increase(kvstore_resp_refusals_total[15m]) > 0 or (kvstore_resp_refusals_total > 0 unless kvstore_resp_refusals_total offset 15m)
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has refused the Redis command {{ $labels.command }} (cause: {{ $labels.cause }})"
          description: "Redis would have run it. Libraries often hide the error, so a cache may keep stale entries."
          runbook_url: "docs/reference/alerts.md#kvrediscommandsrefused"
      - alert: KvOverloaded
        expr: sum by (namespace, cluster, pod) (rate(kvstore_overload_rejections_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is rejecting requests because it is overloaded"
          description: "A queue or concurrency limit is full. Reduce the load or add capacity."
          runbook_url: "docs/reference/alerts.md#kvoverloaded"
      - alert: KvConnectionsEvicted
        expr: rate(kvstore_client_connections_evicted_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is closing client connections because it has too many"
          description: "Use smaller connection pools, or give the pods more memory."
          runbook_url: "docs/reference/alerts.md#kvconnectionsevicted"
      - alert: KvIndexBehind
        expr: avg_over_time(kvstore_index_full[10m]) > 0.1 unless on (namespace, cluster, pod) kvstore_disk_full > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is rejecting writes because its index cannot write its files fast enough"
          description: "Reduce the write rate, or give the node a faster disk or more CPU."
          runbook_url: "docs/reference/alerts.md#kvindexbehind"
      - alert: KvRingEpochsDiffer
        expr: max by (namespace, cluster) (kvstore_ring_epoch) - min by (namespace, cluster) (kvstore_ring_epoch) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of cluster {{ $labels.namespace }}/{{ $labels.cluster }} use different ring epochs"
          description: "At least one node has not adopted the latest ring for 5 minutes. Check its logs and its connections to the operator and its peers."
          runbook_url: "docs/reference/alerts.md#kvringepochsdiffer"
      - alert: KvDiskAlmostFull
        expr: kvstore_disk_free_bytes / kvstore_disk_total_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The volume of node {{ $labels.namespace }}/{{ $labels.pod }} has less than 15% free space"
          description: "Increase spec.storage.size before the node stops storing new values."
          runbook_url: "docs/reference/alerts.md#kvdiskalmostfull"
      - alert: KvDiskFull
        expr: kvstore_disk_full > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} stores no new values because its volume is full"
          description: "Puts fail once too few replicas have space. Reads and deletes still work. Increase spec.storage.size or delete data."
          runbook_url: "docs/reference/alerts.md#kvdiskfull"
      - alert: KvSlowFsync
        expr: histogram_quantile(0.99, sum by (le, namespace, cluster, pod) (rate(kvstore_log_fsync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of node {{ $labels.namespace }}/{{ $labels.pod }} is slow"
          description: "The 99th percentile of fsync latency has exceeded 0.5 seconds for 10 minutes. With durability Fsync, every write waits for an fsync."
          runbook_url: "docs/reference/alerts.md#kvslowfsync"
      - alert: KvClockOffset
        expr: abs(kvstore_clock_offset_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of node {{ $labels.namespace }}/{{ $labels.pod }} differs from that of a peer by more than 0.5 seconds"
          description: "A node stops coordinating requests when its clock differs from the majority by more than 2 seconds. Check time synchronization on the Kubernetes nodes."
          runbook_url: "docs/reference/alerts.md#kvclockoffset"
      - alert: KvClockOutOfStep
        expr: kvstore_clock_out_of_step > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has stopped coordinating requests because of clock skew"
          description: "Its clock differs from a majority of the members by more than 2 seconds. Check time synchronization on its Kubernetes node."
          runbook_url: "docs/reference/alerts.md#kvclockoutofstep"
      - alert: KvCorruptRecords
        expr: increase(kvstore_corrupt_records_total[1h]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} found corrupt records"
          description: "The node repairs the records from other replicas. Replace the disk if this happens again."
          runbook_url: "docs/reference/alerts.md#kvcorruptrecords"
      - alert: KvPossibleLoss
        expr: increase(kvstore_possible_losses_total[10m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} may have lost acknowledged writes"
          description: "A partition lost records, and too few other replicas were available to confirm that all of them were restored. Preserve the volumes of all nodes and compare the data with a backup."
          runbook_url: "docs/reference/alerts.md#kvpossibleloss"
      - alert: KvSuspectPartitions
        expr: kvstore_suspect_partitions > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has suspect partitions that are waiting for repair"
          description: "These partitions may have lost records. The node serves no reads for them until anti-entropy repair with other replicas completes. Bring all replicas back online."
          runbook_url: "docs/reference/alerts.md#kvsuspectpartitions"
      - alert: KvHintsOld
        expr: kvstore_hint_oldest_seconds > 7200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has hints that are more than 2 hours old"
          description: "A replica has been missing writes for over 2 hours. After 3 hours the hints are discarded and anti-entropy repair must deliver the writes. Bring the missing node back online."
          runbook_url: "docs/reference/alerts.md#kvhintsold"
      - alert: KvReplicasMayDiffer
        expr: sum by (namespace, cluster) (kvstore_dirty_pairs) > 0 and sum by (namespace, cluster) (rate(kvstore_exchanges_total{result=~"equal|repaired"}[30m])) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Anti-entropy repair is not completing in cluster {{ $labels.namespace }}/{{ $labels.cluster }}"
          description: "Replicas may differ, and no repair session has succeeded for at least 30 minutes. Check the repair panels of the kvstore-consistency dashboard and the nodes' logs."
          runbook_url: "docs/reference/alerts.md#kvreplicasmaydiffer"
      - alert: KvGroupsWithoutLeader
        expr: kvstore_groups_without_leader > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has Raft groups without a leader"
          description: "Strong, conditional and single-leader requests for these partitions fail on this node. The KvCluster's Available condition shows whether the whole cluster is affected."
          runbook_url: "docs/reference/alerts.md#kvgroupswithoutleader"
      - alert: KvGroupsStalled
        expr: kvstore_groups_stalled > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} leads Raft groups that cannot commit"
          description: "Too few followers are reachable or able to store new entries. Check their disks and the network."
          runbook_url: "docs/reference/alerts.md#kvgroupsstalled"
      - alert: KvGroupsIncomplete
        expr: kvstore_groups_incomplete > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} has Raft replicas that lost data and have not been restored"
          description: "Another failure can leave these groups without a leader. Keep all members running, and check whether the Available condition reports RecoveryRequired."
          runbook_url: "docs/reference/alerts.md#kvgroupsincomplete"
      - alert: KvRaftMemoryHigh
        expr: kvstore_raft_memory_bytes / kvstore_raft_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} uses more than 90% of its Raft memory budget"
          description: "Writes through Raft are rejected when the budget is exhausted. Look for slow or missing followers, or give the pods more memory."
          runbook_url: "docs/reference/alerts.md#kvraftmemoryhigh"
      - alert: KvWritesDiscarded
        expr: increase(kvstore_writes_discarded_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} discarded acknowledged writes"
          description: "A write at level one or local was superseded by a value written at level strong, although its timestamp was later. Write such keys at level quorum or strong."
          runbook_url: "docs/reference/alerts.md#kvwritesdiscarded"
      - alert: KvWatchesStalled
        expr: increase(kvstore_watch_stalls_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Watches on node {{ $labels.namespace }}/{{ $labels.pod }} keep stalling"
          description: "The node ends watches because it cannot reach a quorum of replicas, so their clients receive changes late. Check the node's connections to its peers."
          runbook_url: "docs/reference/alerts.md#kvwatchesstalled"
      - alert: KvWatchesNearLimit
        expr: kvstore_watches > 900
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is close to its limit of 1,000 watches"
          description: "At the limit, the node rejects new watches with OVERLOADED. Watch prefixes instead of single keys, or spread the clients over more nodes."
          runbook_url: "docs/reference/alerts.md#kvwatchesnearlimit"
      - alert: KvArchiveLagging
        expr: kvstore_archive_lag_seconds > 3 * kvstore_archive_rpo_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} is behind with archiving"
          description: "Its newest recovery point is older than three times spec.backup.rpo, so a restore would lack recent writes. The Recoverable condition gives the cause and the remedy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvarchivelagging"
      - alert: KvNotRecoverable
        expr: kvcluster_operator_recoverable == 0 unless on (namespace, cluster) kvcluster_operator_stopped > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has no current backup"
          description: "The Recoverable condition has been False for 15 minutes. It gives the cause and the remedy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvnotrecoverable"
      - alert: KvBackupFailed
        expr: kvcluster_last_backup_failed > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The latest backup of cluster {{ $labels.namespace }}/{{ $labels.cluster }} failed"
          description: "Its message gives the cause and the remedy: kubectl get kvb -n {{ $labels.namespace }} -o wide."
          runbook_url: "docs/reference/alerts.md#kvbackupfailed"
      - alert: KvBackupDamaged
        expr: kvcluster_backups{state="Damaged"} > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "A completed backup of cluster {{ $labels.namespace }}/{{ $labels.cluster }} can no longer be restored"
          description: "An object in the archive is missing or has changed. The backup's message names it: kubectl get kvb -n {{ $labels.namespace }} -o wide."
          runbook_url: "docs/reference/alerts.md#kvbackupdamaged"
      - alert: KvLinkDown
        expr: min by (namespace, cluster) (kvstore_link_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The link of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is down"
          description: "For 5 minutes, at least one node has had no connection to the other cluster, or the link has been paused or refused. The Linked condition gives the cause: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvlinkdown"
      - alert: KvStandbyIncomplete
        expr: (kvcluster_operator_linked == 0 and on (namespace, cluster) min by (namespace, cluster) (kvstore_link_up) > 0) unless on (namespace, cluster) kvcluster_operator_link_copying > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The link of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is up, but one side may lack data"
          description: "A failover could lose acknowledged writes. The Linked condition gives the cause: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvstandbyincomplete"
      - alert: KvLinkLagging
        # Needs only the nodes' metrics. The operator's metrics, if present, exclude the initial copy.
        expr: max by (namespace, cluster) (kvstore_link_lag_seconds) > 60 unless on (namespace, cluster) kvcluster_operator_link_copying > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The link of cluster {{ $labels.namespace }}/{{ $labels.cluster }} lags by more than 1 minute"
          description: "A failover would lose the asynchronous writes within the lag. Check the members of both clusters, spec.link.bytesPerSecond and the network."
          runbook_url: "docs/reference/alerts.md#kvlinklagging"
      - alert: KvLinkDelaysCollection
        expr: max by (namespace, cluster) (kvstore_link_collection_delay_seconds) > 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The link of cluster {{ $labels.namespace }}/{{ $labels.cluster }} delays tombstone collection by more than a day"
          description: "Deleted and expired values keep using disk space. Restore the link, or remove it if the other cluster is lost or was promoted."
          runbook_url: "docs/reference/alerts.md#kvlinkdelayscollection"
      - alert: KvCertificateExpiring
        # The nodes report the certificates in use, even without the operator. The operator also covers stopped clusters.
        # cert-manager renews when a third of the lifetime is left.
        expr: |
          min by (namespace, cluster, certificate) (
            (kvstore_certificate_expiry_timestamp_seconds
              unless kvstore_certificate_expiry_timestamp_seconds - time() > kvstore_certificate_lifetime_seconds / 4)
            or (kvcluster_operator_certificate_expiry_timestamp_seconds
              unless kvcluster_operator_certificate_expiry_timestamp_seconds - time() > kvcluster_operator_certificate_lifetime_seconds / 4)
          ) - time() < 30 * 86400
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of cluster {{ $labels.namespace }}/{{ $labels.cluster }} expires soon"
          description: "Connections fail once it has expired. Renew a server certificate in its Secret. The operator renews the others; check that it is running, and the Secured condition: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvcertificateexpiring"
      - alert: KvCertificateRenewalOverdue
        # The node certificate is valid for 365 days and renewed after 30. The first condition works without the operator.
        expr: |
          min by (namespace, cluster) (kvstore_certificate_expiry_timestamp_seconds{certificate="node"}) - time() < (365 - 37) * 86400
          or max by (namespace, cluster) (kvcluster_operator_certificate_renewal_overdue) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Certificate renewal of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is overdue"
          description: "The operator has not renewed a certificate, or a node has not loaded it. Check that the operator is running and may update Secrets, and the Secured condition: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvcertificaterenewaloverdue"
      - alert: KvSecurityReloadFailing
        expr: increase(kvstore_security_reload_failures_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.namespace }}/{{ $labels.pod }} cannot load its security settings"
          description: "The node keeps its previous certificates and rules, so renewals and revocations do not reach it. Its log and the Secured condition name the invalid file."
          runbook_url: "docs/reference/alerts.md#kvsecurityreloadfailing"
      - alert: KvUnsafeSettingAdded
        # A setting can be deliberate, so only its appearance alerts.
        expr: |
          max by (namespace, cluster) (kvcluster_operator_unsafe_settings)
            > min by (namespace, cluster) (min_over_time(kvcluster_operator_unsafe_settings[1h]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has given up a guarantee"
          description: "Within the last hour, a setting became weaker than its default. status.unsafeSettings gives the risk and the remedy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvunsafesettingadded"
      - alert: KvClientsRejected
        expr: sum by (namespace, cluster, reason) (rate(kvstore_auth_rejections_total{enforced="true"}[5m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} rejects requests with {{ $labels.reason }}"
          description: "More than 0.1 requests per second have been rejected for 15 minutes. The audit log of the nodes names the identities and addresses."
          runbook_url: "docs/reference/alerts.md#kvclientsrejected"
      - alert: KvClusterUnavailable
        expr: kvcluster_operator_available == 0 unless kvcluster_operator_stopped > 0 unless kvcluster_operator_awaiting_copy > 0 unless kvcluster_operator_awaiting_warm_up > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} is unavailable"
          description: "Some partitions cannot serve a consistency level that is in use. The Available condition gives the cause and the remedy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvclusterunavailable"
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
          summary: "No node of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is serving"
          description: "All nodes are unready, unreachable or gone. Check kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }} and the cluster's pods."
          runbook_url: "docs/reference/alerts.md#kvclusterdown"
      - alert: KvOperatorMemberLost
        expr: kvcluster_operator_members_live < kvcluster_operator_members unless kvcluster_operator_stopped > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has an unreachable member"
          description: "The operator has been unable to reach all members for 10 minutes. Check status.members and status.blockedBy: kubectl describe kvc {{ $labels.cluster }} -n {{ $labels.namespace }}."
          runbook_url: "docs/reference/alerts.md#kvoperatormemberlost"
      - alert: KvOperatorApiErrors
        expr: sum(rate(kvcluster_operator_api_errors_total[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The operator's requests to the Kubernetes API server are failing"
          description: "More than 0.5 requests per second have failed for 10 minutes. The operator's log lists the requests and their status codes."
          runbook_url: "docs/reference/alerts.md#kvoperatorapierrors"
