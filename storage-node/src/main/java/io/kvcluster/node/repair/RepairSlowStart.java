package io.kvcluster.node.repair;

import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Paces one loop's routine repair with a member that has just started, or with all members if this node has. The allowed
 * request rate doubles at fixed intervals from the start of the warm-up. It does not depend on the end of the warm-up, so
 * no backlog is released when the member takes clients. Confined to the loop.
 */
final class RepairSlowStart {
    private static final double INITIAL_REQUESTS_PER_NANO = 125e-9;
    private static final long DOUBLING_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long DURATION_NANOS = 8 * DOUBLING_NANOS;

    /** This many bytes cost as much as one request. */
    private static final double BYTES_PER_REQUEST = 16 << 10;

    private final NodeContext node;
    private final long tickNanos;

    /** The stores that were warming up at the last tick. */
    private final Set<String> warmingUp = new HashSet<>();
    /** The stores that began to warm up during the current slow start. */
    private final Set<String> paced = new HashSet<>();

    private long startedNanos;
    /** The requests that may still be sent; negative after a session that exceeded them. */
    private double allowance;

    RepairSlowStart(NodeContext node, long tickNanos) {
        this.node = node;
        this.tickNanos = tickNanos;
    }

    /** Looks for members that have begun to warm up, and grants the requests of one tick. */
    void tick(Ring ring) {
        long now = node.clock().nanos();
        warmingUp.removeIf(storeId -> !isWarmingUp(storeId));
        for (Member member : ring.members()) {
            if (isWarmingUp(member.getStoreId()) && warmingUp.add(member.getStoreId())) {
                paced.add(member.getStoreId());
                startedNanos = now;
                allowance = 0;
            }
        }
        if (now - startedNanos >= DURATION_NANOS) {
            paced.clear();
        }
        if (!paced.isEmpty()) {
            double granted = INITIAL_REQUESTS_PER_NANO * tickNanos * (1 << ((now - startedNanos) / DOUBLING_NANOS));
            allowance = Math.min(allowance + granted, granted);
        }
    }

    private boolean isWarmingUp(String storeId) {
        return node.peers().isWarmingUp(storeId) && node.peers().isReachable(storeId);
    }

    /** Returns whether routine work with the store may start now. If not, it may after a later tick. */
    boolean allows(String storeId) {
        return allowance > 0 || !isPaced(storeId);
    }

    void charge(String storeId, int requests, int bytes) {
        if (isPaced(storeId)) {
            allowance -= requests + bytes / BYTES_PER_REQUEST;
        }
    }

    private boolean isPaced(String storeId) {
        return paced.contains(storeId) || paced.contains(node.storeId());
    }
}
