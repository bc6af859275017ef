package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.util.List;

/** The ring that a node without an operator gives to itself (ADR 66). */
public final class StandaloneRing {
    /** The name of the cluster and of its member. */
    public static final String NAME = "standalone";

    /**
     * The node cannot know how a client reaches it. An address such as localhost could lead the client to another store,
     * so the ring has one that never resolves (RFC 6761).
     */
    public static final String ADDRESS = "standalone.invalid";

    private StandaloneRing() {}

    /** @param fsyncMillis the interval of the durability Periodic, or 0 for Fsync */
    public static Ring first(String storeId, int incarnation, int partitions, int fsyncMillis) {
        var member = new RingChange.NewMember(NAME, storeId, incarnation, ADDRESS, "");
        return switch (RingChange.first(new RingChange.InitialRing(
                NAME, clusterId(storeId), List.of(member), 1, 1, 1, partitions, defaults(fsyncMillis)))) {
            case RingChange.Created created -> RingChange.withSharedLogs(created.ring());
            case RingChange.Refused refused ->
                throw new IllegalArgumentException(String.join("; ", refused.problems()));
        };
    }

    /** Returns the ring itself, or its successor if the release or the durability has changed. */
    public static Ring updated(Ring stored, int fsyncMillis) {
        Defaults defaults = defaults(fsyncMillis);
        if (stored.level().equals(ProtocolLevel.NEWEST) && stored.defaults().equals(defaults)) {
            return stored;
        }
        return switch (RingChange.next(
                stored,
                table -> table.setProtocol(ProtocolLevel.NEWEST.toField()).setDefaults(defaults))) {
            case RingCheck.Valid(Ring ring) -> ring;
            case RingCheck.Invalid invalid -> throw new IllegalArgumentException(invalid.message());
        };
    }

    private static Defaults defaults(int fsyncMillis) {
        return Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution("LastWriterWins")
                .setDurability(fsyncMillis == 0 ? "Fsync" : "Periodic")
                .setFsyncIntervalMillis(fsyncMillis)
                .build();
    }

    /**
     * The ID is the store's, padded with zeros that no random UUID has. A store is thus recognizably standalone even
     * before it has saved its ring.
     */
    public static String clusterId(String storeId) {
        return storeId.replaceFirst("(.{8})(.{4})(.{4})", "$1-$2-$3") + "-0000-000000000000";
    }

    public static boolean is(Ring ring) {
        return ring.clusterId().equals(clusterId(ring.members().getFirst().getStoreId()));
    }
}
