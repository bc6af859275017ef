package io.kvcluster.client;

import io.kvcluster.proto.kv.Consistency;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The consistency level of an operation, which determines the replicas that must respond. */
public enum Level {
    /** The default level configured in the KvCluster resource. */
    DEFAULT(Consistency.CONSISTENCY_UNSPECIFIED),
    /** Only the store of the node that receives the request. */
    LOCAL(Consistency.LOCAL),
    /** Any one replica. */
    ONE(Consistency.ONE),
    /** The read and write quorums configured in the KvCluster resource. */
    EVENTUAL(Consistency.EVENTUAL),
    /** A majority of the replicas. Linearizable. */
    QUORUM(Consistency.QUORUM),
    /** Every replica. */
    ALL(Consistency.ALL),
    /** The partition's Raft group. Linearizable, and used by all conditional writes. */
    STRONG(Consistency.STRONG);

    private final Consistency wire;

    Level(Consistency wire) {
        this.wire = wire;
    }

    /**
     * Parses a level name, ignoring case.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static Level parse(String name) {
        return Arrays.stream(values())
                .filter(level -> level.label().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("consistency is '" + name + "', but must be one of "
                        + Arrays.stream(values()).map(Level::label).collect(Collectors.joining(", "))));
    }

    /** Returns the lower-case name that the CLI and the HTTP API use. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    Consistency wire() {
        return wire;
    }

    static Level of(Consistency wire) {
        return Arrays.stream(values())
                .filter(level -> level.wire == wire)
                .findFirst()
                .orElse(DEFAULT);
    }
}
