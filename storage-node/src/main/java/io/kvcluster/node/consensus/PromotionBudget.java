package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Paces the key promotions of one loop on a disk that is nearly full (ADR 53). A promotion writes the value three times:
 * in the fence, the Raft entry and the owned record. Confined to its loop.
 *
 * <p><b>Must</b>: these copies leave the space that deletes and compaction need. The disk could otherwise never be emptied.
 */
final class PromotionBudget {
    private static final int COPIES = 3;

    /** The memory budget keeps the promotions in flight far below this. */
    private static final long AMPLE_BYTES = 512L << 20;

    /** A promotion that has not ended by then was probably abandoned. */
    private static final long GRANT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The bytes that all loops have granted. The two roles have separate shares, because each leader would otherwise
     * take all space of its node, and wait for the fences of the others.
     */
    record Granted(AtomicLong asLeader, AtomicLong asFollower) {}

    private record Grant(RaftStateMachine replica, AtomicLong share, long bytes, long untilNanos) {}

    private final RaftGroups.Disk disk;
    private final Clock clock;
    private final Granted granted;
    private final Map<Key, Grant> grants = new LinkedHashMap<>();
    private boolean refused;

    PromotionBudget(RaftGroups.Disk disk, Clock clock, Granted granted) {
        this.disk = disk;
        this.clock = clock;
        this.granted = granted;
    }

    /** Returns false if the leader must wait before it promotes the key. */
    boolean tryLead(RaftStateMachine replica, Key key) {
        return tryGrant(replica, key, granted.asLeader(), 1);
    }

    /** Returns false if the replica must not store the key's fence or first entry yet. */
    boolean tryFollow(RaftStateMachine replica, Key key) {
        return tryGrant(replica, key, granted.asFollower(), 3);
    }

    private boolean tryGrant(RaftStateMachine replica, Key key, AtomicLong share, int quarters) {
        long spare = disk.spareBytes().getAsLong();
        RecordMeta meta = spare >= AMPLE_BYTES || grants.containsKey(key) ? null : storedMeta(replica, key);
        if (meta == null
                || meta.ownership() == KeyOwnership.OWNED
                || meta.valueBytes() <= SpacePriority.SMALL_VALUE_BYTES) {
            return true;
        }
        long bytes = (long) COPIES * meta.valueBytes();
        long total = share.addAndGet(bytes);
        // A fence was granted earlier, and blocks its key until the promotion ends.
        boolean fitsAlone = bytes <= spare || meta.ownership() == KeyOwnership.FENCED;
        if (total == bytes ? fitsAlone : total <= spare / 4 * quarters) {
            grants.put(key, new Grant(replica, share, bytes, clock.nanos() + GRANT_NANOS));
            return true;
        }
        share.addAndGet(-bytes);
        refused |= bytes > spare;
        return false;
    }

    /** Ends the grants whose copies are written. Returns true if a promotion waits for compaction, and starts that. */
    boolean tick() {
        releaseGrants();
        boolean waits = refused;
        refused = false;
        if (waits) {
            disk.reclaimUrgently().run();
        }
        return waits;
    }

    private void releaseGrants() {
        grants.entrySet().removeIf(each -> {
            Grant grant = each.getValue();
            RecordMeta meta = storedMeta(grant.replica(), each.getKey());
            boolean ended =
                    clock.nanos() - grant.untilNanos() >= 0 || (meta != null && meta.ownership() == KeyOwnership.OWNED);
            if (ended) {
                grant.share().addAndGet(-grant.bytes());
            }
            return ended;
        });
    }

    private static @Nullable RecordMeta storedMeta(RaftStateMachine replica, Key key) {
        RecordView held = replica.lookup(key);
        return held == null ? null : held.meta();
    }
}
