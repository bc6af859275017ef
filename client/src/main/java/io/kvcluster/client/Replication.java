package io.kvcluster.client;

import java.util.Arrays;
import java.util.Locale;

/** When a write reaches the linked cluster. Reads ignore it. */
public enum Replication {
    /** The setting {@code link.replication} of the KvCluster, or {@link #ASYNC} without a link. */
    DEFAULT(io.kvcluster.proto.kv.Replication.REPLICATION_UNSPECIFIED),
    /** After the response. */
    ASYNC(io.kvcluster.proto.kv.Replication.ASYNC),
    /**
     * Before the response. The write runs at {@link Level#QUORUM} or above. Unless the cluster has a connected link, it
     * is not applied and fails with {@code LINK_DOWN}.
     */
    SYNC(io.kvcluster.proto.kv.Replication.SYNC);

    private final io.kvcluster.proto.kv.Replication wire;

    Replication(io.kvcluster.proto.kv.Replication wire) {
        this.wire = wire;
    }

    /**
     * Parses a name, ignoring case.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static Replication parse(String name) {
        return Arrays.stream(values())
                .filter(mode -> mode.label().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "replication is '" + name + "', but must be default, async or sync"));
    }

    /** Returns the lower-case name that the CLI and the HTTP API use. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    io.kvcluster.proto.kv.Replication wire() {
        return wire;
    }
}
