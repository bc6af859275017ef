package io.kvcluster.node.consensus;

import io.kvcluster.raft.RaftMembers;

/**
 * The factor by which a replica lengthens its election timeout while a member is slow. An election would add to the
 * load, and might time out itself.
 */
final class ElectionTimeout {
    /** Delays come in bursts, so a longer election timeout outlasts them by this much. */
    private static final long HOLD_NANOS = 5_000_000_000L;

    private final RaftContext context;
    private int factor = 1;
    private long neededNanos;

    ElectionTimeout(RaftContext context) {
        this.context = context;
    }

    int factor() {
        return factor;
    }

    /** Returns whether the factor has changed. */
    boolean adapt(RaftMembers members, boolean anyPeerIsSlow) {
        if (!anyPeerIsSlow && factor == 1) {
            return false;
        }
        long delayNanos = members.all().stream()
                .mapToLong(context.peers()::queueingDelayNanos)
                .max()
                .orElse(0);
        int needed = context.settings().timeoutFactorAt(delayNanos);
        long now = context.clock().nanos();
        if (needed < factor && now - neededNanos < HOLD_NANOS) {
            return false;
        }
        neededNanos = now;
        boolean changed = needed != factor;
        factor = needed;
        return changed;
    }
}
