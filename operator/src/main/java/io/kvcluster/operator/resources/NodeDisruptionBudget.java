package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.ring.QuorumNeeds;

/**
 * Builds the PodDisruptionBudget. It allows as many concurrent evictions as every partition can tolerate without losing
 * its quorums. It allows at least one, because a cluster whose quorums need all replicas would otherwise block
 * Kubernetes node drains.
 */
public final class NodeDisruptionBudget {
    private NodeDisruptionBudget() {}

    /**
     * Returns the number of pods that may be unavailable.
     *
     * @param copies the current replication factor
     * @param read the current read quorum of level eventual
     * @param write the current write quorum of level eventual
     */
    public static int tolerableDisruptions(int copies, int read, int write) {
        return Math.max(1, copies - QuorumNeeds.largest(copies, read, write));
    }

    /**
     * Uses an integer {@code minAvailable}. Kubernetes evaluates {@code maxUnavailable} against the StatefulSets of the
     * pods that exist, so evicting the only pod of a zone would allow another eviction.
     *
     * @param pods number of pods that should run
     * @param spare number of pods that may be unavailable
     */
    public static PodDisruptionBudget desired(KvCluster cluster, int pods, int spare) {
        String name = cluster.getMetadata().getName();
        return new PodDisruptionBudgetBuilder()
                .withMetadata(Metadata.owned(cluster, Names.clientService(name)))
                .withNewSpec()
                .withMinAvailable(new IntOrString(Math.max(0, pods - spare)))
                .withUnhealthyPodEvictionPolicy("IfHealthyBudget")
                .withNewSelector()
                .withMatchLabels(Labels.selector(name))
                .endSelector()
                .endSpec()
                .build();
    }
}
