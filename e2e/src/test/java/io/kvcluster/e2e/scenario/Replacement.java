package io.kvcluster.e2e.scenario;

import io.kvcluster.crd.KvClusterStatus;

/** Predicates on the status that detect when the replacement of a lost store is complete. */
public final class Replacement {
    private Replacement() {}

    /** Returns true if a new store in the same pod has replaced the lost one and no operation is in progress. */
    public static boolean isReplacedInPod(KvClusterStatus status, String pod, String lost) {
        return status.operation() == null
                && status.ring().underReplicatedPartitions() == 0
                && status.members().stream()
                        .anyMatch(member -> member.name().equals(pod)
                                && !lost.equals(member.storeId())
                                && member.state().equals("NORMAL"));
    }

    /**
     * Returns true if the lost store is neither NORMAL nor REPLACED in the status, and every partition is fully
     * replicated.
     */
    static boolean isRestoredWithout(KvClusterStatus status, String lost) {
        return status.ring().underReplicatedPartitions() == 0
                && status.members().stream()
                        .noneMatch(member -> lost.equals(member.storeId())
                                && (member.state().equals("NORMAL")
                                        || member.state().equals("REPLACED")));
    }
}
