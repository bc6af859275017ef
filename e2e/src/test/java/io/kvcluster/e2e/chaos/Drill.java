package io.kvcluster.e2e.chaos;

import java.util.Arrays;
import java.util.List;

/** The faults of the recovery drills, in the order in which they are injected. They exceed what the main run's cluster must tolerate. */
enum Drill {
    POWER_LOSS_OF_SOME("power loss on some nodes, under load", 2),
    POWER_LOSS_OF_ALL("power loss on all nodes", 1),
    ALL_DISKS_FULL("all disks full", 1),
    LOG_DAMAGE_ON_SOME("log damage on some replicas", 2),
    LOG_DAMAGE_ON_ALL("log damage on all replicas", 1),
    QUORUM_CHANGE("quorum change while a member is down", 2);

    private final String label;
    private final int minimumReplicas;

    /**
     * @param victims the pods that the fault affected
     * @param recovery includes the violations that occurred during the fault
     */
    record Result(DrillCluster cluster, Drill drill, List<String> victims, RecoveryCheck.Result recovery) {
        Result {
            victims = List.copyOf(victims);
        }

        List<Violation> violations() {
            return recovery.violations().stream()
                    .map(violation -> new Violation(
                            violation.guarantee(),
                            "%s, %s %s: %s".formatted(cluster.label(), drill.label(), victims, violation.message())))
                    .toList();
        }
    }

    Drill(String label, int minimumReplicas) {
        this.label = label;
        this.minimumReplicas = minimumReplicas;
    }

    String label() {
        return label;
    }

    static List<Drill> of(DrillCluster cluster) {
        return Arrays.stream(values())
                .filter(drill -> cluster.replicas() >= drill.minimumReplicas)
                .toList();
    }
}
