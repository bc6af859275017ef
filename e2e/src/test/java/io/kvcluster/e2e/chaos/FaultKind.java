package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.testbed.Ability;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** The types of faults and spec changes. Types of one lane run sequentially; types of different lanes overlap. */
enum FaultKind {
    KILL_9("kill -9", Lane.NODES, Set.of(Ability.KILL_9)),
    PAUSE("pause", Lane.NODES, Set.of(Ability.PAUSE)),
    PARTITION("partition", Lane.NODES, Set.of(Ability.PARTITION)),
    ONE_WAY_PARTITION("one-way partition", Lane.NODES, Set.of(Ability.ONE_WAY_PARTITION)),
    ZONE_CUT("zone cut", Lane.NODES, Set.of(Ability.PARTITION)),
    SLOW_LINK("slow link", Lane.NODES, Set.of(Ability.SLOW_LINK)),
    FULL_DISK("full disk", Lane.NODES, Set.of(Ability.FULL_DISK)),
    CLOCK("clock offset and jumps", Lane.NODES, Set.of(Ability.CLOCK_OFFSET)),
    NODE_LOSS("node loss", Lane.NODES, Set.of(Ability.NODE_LOSS)),
    POD_DELETE("pod delete", Lane.NODES, Set.of()),
    OPERATOR_KILL("operator killed", Lane.CONTROL_PLANE, Set.of(Ability.KILL_OPERATOR)),
    API_AWAY("API server outage", Lane.CONTROL_PLANE, Set.of(Ability.STOP_API_SERVER)),
    SCALE_UP("more members", Lane.CHANGES, Set.of()),
    SCALE_DOWN("fewer members", Lane.CHANGES, Set.of()),
    MORE_COPIES("replication factor 3 to 4", Lane.CHANGES, Set.of()),
    FEWER_COPIES("replication factor 4 to 3", Lane.CHANGES, Set.of()),
    QUORUMS("quorum change", Lane.CHANGES, Set.of()),
    SINGLE_LEADER("mode change", Lane.CHANGES, Set.of()),
    ROLLING_RESTART("rolling restart", Lane.CHANGES, Set.of()),
    MIXED_VERSIONS("mixed templates", Lane.CHANGES, Set.of(Ability.STOP_OPERATOR)),
    LOST_DISK("lost disk", Lane.CHANGES, Set.of());

    /** The lane that injects a fault type. */
    enum Lane {
        /** Node faults, which affect at most one replica of each partition. */
        NODES,
        /** Faults of the operator and the API server. */
        CONTROL_PLANE,
        /** Spec changes that the operator applies, and lost disks, which also lead to a ring change. */
        CHANGES
    }

    private final String label;
    private final Lane lane;
    private final Set<Ability> needed;

    FaultKind(String label, Lane lane, Set<Ability> needed) {
        this.label = label;
        this.lane = lane;
        this.needed = needed;
    }

    String label() {
        return label;
    }

    Lane lane() {
        return lane;
    }

    /**
     * Returns true if the fault interrupts requests in flight, so that their outcome may be unknown. Graceful pod
     * deletion, control plane faults and changes excuse no failure.
     */
    boolean isAbrupt() {
        return lane == Lane.NODES && this != POD_DELETE;
    }

    /** Returns true if a replica is faulty or stopped during the fault. */
    boolean disablesReplica() {
        return lane == Lane.NODES || this == LOST_DISK || this == ROLLING_RESTART;
    }

    /** Returns true if the fault affects the pod's machine, and therefore the other pods on it. */
    boolean hitsMachine() {
        return switch (this) {
            case PARTITION, ONE_WAY_PARTITION, SLOW_LINK, FULL_DISK, CLOCK, NODE_LOSS -> true;
            case KILL_9,
                    PAUSE,
                    ZONE_CUT,
                    POD_DELETE,
                    OPERATOR_KILL,
                    API_AWAY,
                    SCALE_UP,
                    SCALE_DOWN,
                    MORE_COPIES,
                    FEWER_COPIES,
                    QUORUMS,
                    SINGLE_LEADER,
                    ROLLING_RESTART,
                    MIXED_VERSIONS,
                    LOST_DISK -> false;
        };
    }

    /** Returns the fault types that a target with these abilities can inject. */
    static List<FaultKind> of(Set<Ability> abilities) {
        return Arrays.stream(values())
                .filter(kind -> abilities.containsAll(kind.needed))
                .toList();
    }
}
