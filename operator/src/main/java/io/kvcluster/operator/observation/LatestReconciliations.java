package io.kvcluster.operator.observation;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.resources.ClusterKey;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the latest observation and status of each cluster for the console and for backups. Only the reconciler writes here, and
 * planning never reads it.
 */
public final class LatestReconciliations {
    private final Map<ClusterKey, Reconciliation> latest = new ConcurrentHashMap<>();

    /**
     * The result of a reconciliation.
     *
     * @param observation empty if the spec has never been valid
     * @param status the resulting status, or the previous one while the reconciliation is running
     * @param at when the reconciliation started
     */
    public record Reconciliation(Optional<Observation> observation, Optional<KvClusterStatus> status, Instant at) {}

    public void observed(Observation observation) {
        Optional<KvClusterStatus> written =
                Optional.ofNullable(observation.cluster().getStatus());
        latest.compute(
                observation.key(),
                (_, before) -> new Reconciliation(
                        Optional.of(observation),
                        before == null ? written : before.status().or(() -> written),
                        observation.now()));
    }

    /**
     * Records the status at the end of a reconciliation.
     *
     * @param at when the reconciliation started
     */
    public void reported(ClusterKey cluster, KvClusterStatus status, Instant at) {
        latest.compute(
                cluster,
                (_, before) -> new Reconciliation(
                        before == null ? Optional.empty() : before.observation(), Optional.of(status), at));
    }

    public void forget(ClusterKey cluster) {
        latest.remove(cluster);
    }

    /** Returns a snapshot, by cluster. */
    public Map<ClusterKey, Reconciliation> latest() {
        return Map.copyOf(latest);
    }
}
