package io.kvcluster.operator.cluster;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.LinkState;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.security.SecurityResult;
import io.kvcluster.operator.status.StatusCalculator;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The operator's Prometheus metrics. Thread-safe. */
public final class OperatorMetrics {
    private final Histogram reconciliation;
    private final Counter steps;
    private final Counter apiErrors;
    private final Gauge members;
    private final Gauge membersLive;
    private final Gauge underReplicated;
    private final Gauge stopped;
    private final Gauge unsafeSettings;
    private final Gauge available;
    private final Gauge recoverable;
    private final Gauge linked;
    private final Gauge awaitingCopy;
    private final Gauge awaitingWarmUp;
    private final Gauge linkCopying;
    private final Gauge certificateExpiry;
    private final Gauge certificateLifetime;
    private final Gauge renewalOverdue;

    public OperatorMetrics(PrometheusRegistry registry) {
        reconciliation = Histogram.builder()
                .name("kvcluster_operator_reconcile_duration_seconds")
                .help("Duration of one reconciliation of a KvCluster.")
                .labelNames("outcome")
                .register(registry);
        steps = Counter.builder()
                .name("kvcluster_operator_steps_total")
                .help("Reconciliation steps, by type and outcome.")
                .labelNames("step", "outcome")
                .register(registry);
        apiErrors = Counter.builder()
                .name("kvcluster_operator_api_errors_total")
                .help("Failed API server requests, by HTTP status code; 0 means no response.")
                .labelNames("code")
                .register(registry);
        apiErrors.initLabelValues("0"); // a rate needs the series to exist before its first error
        members = Gauge.builder()
                .name("kvcluster_operator_members")
                .help("Number of ring members.")
                .labelNames("namespace", "cluster")
                .register(registry);
        membersLive = Gauge.builder()
                .name("kvcluster_operator_members_live")
                .help("Number of members that the operator can reach.")
                .labelNames("namespace", "cluster")
                .register(registry);
        underReplicated = Gauge.builder()
                .name("kvcluster_operator_under_replicated_partitions")
                .help("Partitions with fewer live replicas than the replication factor.")
                .labelNames("namespace", "cluster")
                .register(registry);
        stopped = Gauge.builder()
                .name("kvcluster_operator_stopped")
                .help("1 if spec.stopped is true, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        unsafeSettings = Gauge.builder()
                .name("kvcluster_operator_unsafe_settings")
                .help("Number of entries in status.unsafeSettings.")
                .labelNames("namespace", "cluster")
                .register(registry);
        available = Gauge.builder()
                .name("kvcluster_operator_available")
                .help("1 if the Available condition is True, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        recoverable = Gauge.builder()
                .name("kvcluster_operator_recoverable")
                .help("1 if the Recoverable condition is True, otherwise 0. Absent without spec.backup.")
                .labelNames("namespace", "cluster")
                .register(registry);
        linked = Gauge.builder()
                .name("kvcluster_operator_linked")
                .help("1 if the Linked condition is True, otherwise 0. Absent without a link.")
                .labelNames("namespace", "cluster")
                .register(registry);
        awaitingCopy = Gauge.builder()
                .name("kvcluster_operator_awaiting_copy")
                .help(
                        "1 if the cluster is a secondary that is unavailable only because of its initial copy, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        awaitingWarmUp = Gauge.builder()
                .name("kvcluster_operator_awaiting_warm_up")
                .help("1 if the cluster is unavailable only because its nodes warm up, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        certificateExpiry = Gauge.builder()
                .name("kvcluster_operator_certificate_expiry_timestamp_seconds")
                .help("Time when the published node, CA or user-provided server certificate expires.")
                .labelNames("namespace", "cluster", "certificate")
                .register(registry);
        certificateLifetime = Gauge.builder()
                .name("kvcluster_operator_certificate_lifetime_seconds")
                .help("Total validity period of the published node, CA or user-provided server certificate.")
                .labelNames("namespace", "cluster", "certificate")
                .register(registry);
        renewalOverdue = Gauge.builder()
                .name("kvcluster_operator_certificate_renewal_overdue")
                .help("1 if the renewal of the node certificate or the rotation of the CA is overdue, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        linkCopying = Gauge.builder()
                .name("kvcluster_operator_link_copying")
                .help("1 if the Linked condition has the reason InitialCopy, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
    }

    void reconciled(String outcome, Duration duration) {
        reconciliation.labelValues(outcome).observe(duration.toNanos() / 1e9);
    }

    void step(String step, String outcome) {
        steps.labelValues(step, outcome).inc();
    }

    void apiError(int code) {
        apiErrors.labelValues(String.valueOf(code)).inc();
    }

    void cluster(ClusterKey cluster, KvClusterStatus status, boolean isStopped) {
        String namespace = cluster.namespace();
        String name = cluster.name();
        members.labelValues(namespace, name).set(status.members().size());
        membersLive.labelValues(namespace, name).set(StatusCalculator.liveMembers(status));
        underReplicated
                .labelValues(namespace, name)
                .set(status.ring() == null ? 0 : status.ring().underReplicatedPartitions());
        stopped.labelValues(namespace, name).set(isStopped ? 1 : 0);
        unsafeSettings
                .labelValues(namespace, name)
                .set(
                        status.unsafeSettings() == null
                                ? 0
                                : status.unsafeSettings().size());
        available.labelValues(namespace, name).set(StatusCalculator.isAvailable(status) ? 1 : 0);
        publish(recoverable, cluster, status, "Recoverable");
        publish(linked, cluster, status, LinkState.CONDITION);
        publishReason(awaitingCopy, cluster, status, "Available", LinkState.INITIAL_COPY);
        publishReason(awaitingWarmUp, cluster, status, "Available", StatusCalculator.WARMING_UP);
        publishReason(linkCopying, cluster, status, LinkState.CONDITION, LinkState.INITIAL_COPY);
    }

    private static void publish(Gauge gauge, ClusterKey cluster, KvClusterStatus status, String type) {
        status.conditions().stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst()
                .ifPresentOrElse(
                        condition -> gauge.labelValues(cluster.namespace(), cluster.name())
                                .set("True".equals(condition.getStatus()) ? 1 : 0),
                        () -> gauge.remove(cluster.namespace(), cluster.name()));
    }

    private static void publishReason(
            Gauge gauge, ClusterKey cluster, KvClusterStatus status, String type, String reason) {
        boolean holds = status.conditions().stream()
                .anyMatch(condition -> type.equals(condition.getType()) && reason.equals(condition.getReason()));
        gauge.labelValues(cluster.namespace(), cluster.name()).set(holds ? 1 : 0);
    }

    void security(ClusterKey cluster, SecurityResult result) {
        publishExpiries(cluster, result.expiries(), result.lifetimes());
        renewalOverdue.labelValues(cluster.namespace(), cluster.name()).set(result.overdue() ? 1 : 0);
    }

    private void publishExpiries(ClusterKey cluster, Map<String, Instant> expiries, Map<String, Duration> lifetimes) {
        for (String certificate : List.of("node", "ca", "server")) {
            Instant expiry = expiries.get(certificate);
            Duration lifetime = lifetimes.get(certificate);
            if (expiry == null || lifetime == null) {
                certificateLifetime.remove(cluster.namespace(), cluster.name(), certificate);
                certificateExpiry.remove(cluster.namespace(), cluster.name(), certificate);
            } else {
                certificateExpiry
                        .labelValues(cluster.namespace(), cluster.name(), certificate)
                        .set((double) expiry.getEpochSecond());
                certificateLifetime
                        .labelValues(cluster.namespace(), cluster.name(), certificate)
                        .set((double) lifetime.toSeconds());
            }
        }
    }

    void forget(ClusterKey cluster) {
        publishExpiries(cluster, Map.of(), Map.of());
        List.of(
                        members,
                        membersLive,
                        underReplicated,
                        stopped,
                        unsafeSettings,
                        available,
                        recoverable,
                        linked,
                        awaitingCopy,
                        awaitingWarmUp,
                        linkCopying,
                        renewalOverdue)
                .forEach(gauge -> gauge.remove(cluster.namespace(), cluster.name()));
    }
}
