package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all members support Raft before a group starts. Thread-safe.
 *
 * <p><b>Must</b>: a member of an older release takes part in quorums but ignores fences and Raft-owned keys. No group
 * may start while such a member exists, and once this store is in a group, it refuses connections from such members.
 */
final class RaftSupport {
    /** The first peer protocol version with Raft. */
    private static final int PROTOCOL = 5;
    /** The first peer protocol version with key release. */
    private static final int RELEASE_PROTOCOL = 6;

    private final String storeId;
    private final Supplier<@Nullable Ring> rings;
    private final Peers peers;
    private final Runnable firstGroup;
    private final AtomicBoolean started = new AtomicBoolean();

    RaftSupport(String storeId, Supplier<@Nullable Ring> rings, Peers peers, Runnable firstGroup) {
        this.storeId = storeId;
        this.rings = rings;
        this.peers = peers;
        this.firstGroup = firstGroup;
    }

    /** Records that this store has joined a group. */
    void markStarted() {
        if (!started.get() && started.compareAndSet(false, true)) {
            firstGroup.run();
        }
    }

    boolean hasStarted() {
        return started.get();
    }

    /** Whether every member supports key release. */
    boolean canRelease() {
        Ring ring = rings.get();
        return ring != null
                && ring.members().stream()
                        .filter(member -> !member.getStoreId().equals(storeId) && !member.getDiskGone())
                        .allMatch(member -> peers.protocol(member.getStoreId()) >= RELEASE_PROTOCOL);
    }

    /** Returns the reason why groups cannot start, or null if they can. */
    @Nullable String obstacle() {
        if (started.get()) {
            return null;
        }
        Ring ring = rings.get();
        if (ring == null) {
            return null;
        }
        if (ring.members().stream().anyMatch(member -> peers.requiresProtocol(PROTOCOL, member.getStoreId()))) {
            return null; // another node has started a group, so it has verified all members
        }
        for (Member member : ring.members()) {
            String other = member.getStoreId();
            int protocol = peers.protocol(other);
            if (!other.equals(storeId) && !member.getDiskGone() && protocol < PROTOCOL) {
                return member.getName()
                        + (protocol == 0
                                ? " has not been reachable since this node started"
                                : " runs an older release");
            }
        }
        return null;
    }
}
