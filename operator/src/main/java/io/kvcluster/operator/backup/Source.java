package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.LatestReconciliations;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state of a cluster, as far as it concerns backups. */
sealed interface Source {
    /** This process has not observed the cluster or its nodes yet. */
    record Unknown() implements Source {}

    /** The cluster cannot run a backup now. {@code problem} names the cause and the remedy. */
    record Unavailable(String problem) implements Source {}

    /**
     * The cluster can run backups and retention.
     *
     * @param nodes the members that serve and use the archive of the spec; never empty. Pods that await a restart come last.
     * @param recoverable the condition Recoverable
     */
    record Ready(String clusterId, int partitions, List<NodeTarget> nodes, Optional<Condition> recoverable)
            implements Source {
        boolean isRecoverable() {
            return recoverable
                    .filter(condition -> "True".equals(condition.getStatus()))
                    .isPresent();
        }
    }

    static Source missing(ClusterKey cluster) {
        return new Unavailable("KvCluster " + cluster.name() + " does not exist in namespace " + cluster.namespace()
                + "; create it, or create a KvBackup with the correct spec.cluster");
    }

    static Source of(ClusterKey key, LatestReconciliations.Reconciliation latest) {
        String cluster = "KvCluster " + key.name();
        if (latest.observation().isEmpty()) {
            return new Unavailable(
                    cluster + " has an invalid spec; correct the fields that its Warning condition names");
        }
        Observation observation = latest.observation().get();
        if (observation.spec().backup() == null) {
            return new Unavailable(cluster + " has no archive; set its spec.backup");
        }
        if (observation.spec().stopped()) {
            return new Unavailable(cluster + " is stopped; set its spec.stopped to false");
        }
        if (observation.ring().isEmpty()) {
            return new Unavailable(cluster + " has not started yet; if this persists, check its status.blockedBy");
        }
        Ring ring = observation.ring().get();
        if (ring.isLoading()) {
            return new Unavailable(cluster
                    + (Archives.isRestoring(ring)
                            ? " is still loading a restore; check its status.restore"
                            : " is still receiving its initial copy; check its Linked condition"));
        }
        List<NodeTarget> nodes = archivers(observation, ring);
        Optional<Wait> volume = new Archives(observation).backupVolumeProblem();
        if (nodes.isEmpty() && volume.isPresent()) {
            return new Unavailable(volume.get().message() + "; " + volume.get().remedy());
        }
        if (!nodes.isEmpty()) {
            Optional<Condition> recoverable = latest.status().stream()
                    .flatMap(status -> status.conditions().stream())
                    .filter(condition -> "Recoverable".equals(condition.getType()))
                    .findFirst();
            return new Ready(ring.clusterId(), ring.partitions(), nodes, recoverable);
        }
        if (observation.pods().values().stream().anyMatch(PodView::isLivenessUnknown)) {
            return new Unknown();
        }
        return ring.members().stream().anyMatch(observation::isServing)
                ? new Unavailable(
                        "no node of " + cluster
                                + " archives yet. Its pods restart after spec.backup changes; if this persists, check its status.blockedBy and upgrade the node image")
                : new Unavailable("no node of " + cluster + " is serving; check its Available condition");
    }

    private static List<NodeTarget> archivers(Observation observation, Ring ring) {
        Set<String> current = NodeStatefulSet.currentPodHashes(observation.spec());
        return ring.members().stream()
                .filter(observation::isServing)
                .filter(member ->
                        observation.report(member).flatMap(NodeReport::archive).isPresent())
                .flatMap(member -> observation.pod(member.getName()).stream())
                .filter(pod -> new Archives(observation).areCurrentIn(pod.pod().getMetadata()))
                .sorted(Comparator.comparing((PodView pod) -> !current.contains(pod.podHash()))
                        .thenComparing(PodView::name))
                .flatMap(pod -> pod.target().stream())
                .toList();
    }
}
