package io.kvcluster.ring;

import io.kvcluster.proto.ring.RingTableOrBuilder;
import java.util.stream.IntStream;

/**
 * A version of the peer protocol. The ring records the one that all its members support (ADR 63). Each feature that the
 * previous release lacks has a predicate here, which the next release deletes.
 */
public record ProtocolLevel(int version) {
    /** That of the previous release, and of a ring that records none. */
    public static final ProtocolLevel OLDEST = new ProtocolLevel(17);

    public static final String OLDEST_RELEASE = "1.0.0";
    public static final ProtocolLevel NEWEST = new ProtocolLevel(18);

    /** The ways to this release from a build before {@link #OLDEST}. */
    public static final String UPGRADE_ROUTES = "upgrade the cluster to " + OLDEST_RELEASE
            + " first, with the operator of that release; or set spec.stopped to true, change spec.image if it is set, and start the cluster again";

    public static ProtocolLevel of(RingTableOrBuilder ring) {
        return ring.getProtocol() == 0 ? OLDEST : new ProtocolLevel(ring.getProtocol());
    }

    /** The newest level that this release and nodes with these versions have in common. */
    public static ProtocolLevel commonTo(IntStream versions) {
        return new ProtocolLevel(versions.reduce(NEWEST.version, Math::min));
    }

    /** The previous release rejects a ring with this field, so the oldest level is left out. */
    public int toField() {
        return version > OLDEST.version ? version : 0;
    }

    /** Whether a node whose newest version is this one can be a member. */
    public boolean admits(int newestVersion) {
        return newestVersion >= version;
    }

    /** Requests can pass through a third member. An older node would serve such a request itself. */
    public boolean hasRelays() {
        return version >= 18;
    }

    /** The ring's link can ask the other cluster to drain. An older node rejects such a ring. */
    public boolean hasDrainRequests() {
        return version >= 18;
    }

    /** Recovery points are cuts through all keys. An older node holds no acknowledgement for a barrier. */
    public boolean hasExactCuts() {
        return version >= 18;
    }

    /** Partitions can share a Raft log. An older node rejects such a ring. */
    public boolean hasSharedLogs() {
        return version >= 18;
    }

    /** The ring can ask the members to count their siblings. An older node rejects such a ring. */
    public boolean hasSiblingChecks() {
        return version >= 18;
    }
}
