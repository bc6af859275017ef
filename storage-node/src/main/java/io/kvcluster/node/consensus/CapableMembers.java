package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether groups may begin. <b>Must</b>: a member of an earlier release takes part in quorums, and knows neither fences nor owned keys. So
 * no group begins among such members; and once this store takes part in one, it speaks with none of them any more. Any thread.
 */
final class CapableMembers {
    /** Since which the peers' protocol has groups. */
    private static final int PROTOCOL = 5;
    /** Since which they know keys that were given back. */
    private static final int RELEASES = 6;

    private final String storeId;
    private final Supplier<@Nullable Ring> rings;
    private final Peers peers;
    private final Runnable firstGroup;
    private final AtomicBoolean began = new AtomicBoolean();

    CapableMembers(String storeId, Supplier<@Nullable Ring> rings, Peers peers, Runnable firstGroup) {
        this.storeId = storeId;
        this.rings = rings;
        this.peers = peers;
        this.firstGroup = firstGroup;
    }

    /** This store takes part in a group. */
    void begin() {
        if (!began.get() && began.compareAndSet(false, true)) {
            firstGroup.run();
        }
    }

    boolean hasBegun() {
        return began.get();
    }

    /** Every member knows what it means that a group gives a key back. */
    boolean canRelease() {
        Ring ring = rings.get();
        return ring != null
                && ring.members().stream()
                        .filter(member -> !member.getStoreId().equals(storeId) && !member.getDiskGone())
                        .allMatch(member -> peers.protocol(member.getStoreId()) >= RELEASES);
    }

    /** What keeps groups from beginning; null for nothing. */
    @Nullable String missing() {
        if (began.get()) {
            return null;
        }
        Ring ring = rings.get();
        if (ring == null) {
            return null;
        }
        if (ring.members().stream().anyMatch(member -> peers.requires(PROTOCOL, member.getStoreId()))) {
            return null; // groups have begun elsewhere, and each member knew how
        }
        for (Member member : ring.members()) {
            String other = member.getStoreId();
            int protocol = peers.protocol(other);
            if (!other.equals(storeId) && !member.getDiskGone() && protocol < PROTOCOL) {
                return member.getName()
                        + (protocol == 0 ? " has not been heard since this node started" : " runs an earlier release");
            }
        }
        return null;
    }
}
