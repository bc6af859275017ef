package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who decides on a key: its quorums, until the partition's group takes it over. <b>Must</b>: a replica that is fenced, or knows that the group
 * owns the key, takes nothing of a quorum any more; otherwise a write would be lost that was acknowledged, or a read would be stale.
 */
final class Ownership {
    private static final Decision OWNED = new Decision.Refuse(Refusal.OWNED);

    private Ownership() {}

    static boolean isOfQuorums(@Nullable RecordMeta meta) {
        return meta == null || meta.generation() == 0;
    }

    /** It holds what the group decided, be it that the quorums have the key again. */
    static boolean isDecidedByGroup(@Nullable RecordMeta meta) {
        return meta != null && (meta.generation() == KeyRecord.OWNED || meta.generation() == KeyRecord.RELEASED);
    }

    /**
     * A client's write, or the answer of a read that a quorum has to hold.
     *
     * @param claimed the group's log has an entry of the key that is not in the copy yet, and this replica may have helped to commit it; or all
     *     writes of the partition are its leader's
     */
    static Change ofQuorum(BooleanSupplier claimed, Change change) {
        return (meta, full) -> isOfQuorums(meta) && !claimed.getAsBoolean() ? change.decide(meta, full) : OWNED;
    }

    /**
     * What another replica holds. A fence is that replica's own and does not travel; it says what was acknowledged here until then, and keeps
     * no record of another replica away: else a copy that a move waits for is never complete.
     */
    static Change ofRepair(KeyRecord incoming, Change change) {
        Change merge = behindFence(change);
        return (meta, full) -> {
            boolean decided = meta != null && meta.generation() == KeyRecord.OWNED && incoming.generation() == 0;
            boolean nothing = meta == null && incoming.equals(KeyRecord.EMPTY);
            return decided || nothing ? Decision.Covered.COVERED : merge.decide(meta, full);
        };
    }

    /** Changes what a replica holds as if it were not fenced, and leaves the fence. */
    static Change behindFence(Change change) {
        return (meta, full) -> {
            if (meta == null || meta.generation() != KeyRecord.FENCED) {
                return change.decide(meta, full);
            }
            RecordMeta held = new RecordMeta(0, meta.siblings(), meta.context());
            Decision decision = change.decide(held, full == null ? null : full.of(0));
            if (decision instanceof Decision.Append(KeyRecord record, byte[] _)
                    && record.generation() != KeyRecord.OWNED) {
                KeyRecord fenced = record.of(KeyRecord.FENCED);
                return new Decision.Append(fenced, RecordCodec.encode(fenced));
            }
            return decision;
        };
    }

    /** What {@link OwnershipRule#MERGE_BEHIND_FENCES} forbids: a quorum's record counts as taken, and is not. */
    static Change stoppedByFences(KeyRecord incoming, Change change) {
        return (meta, full) -> {
            boolean here = meta != null && meta.generation() == KeyRecord.FENCED && incoming.generation() == 0;
            return here || incoming.generation() == KeyRecord.FENCED
                    ? Decision.Covered.COVERED
                    : change.decide(meta, full);
        };
    }

    /**
     * Whether an owned record replaces a later write that was stamped by this store. Keeping that write would change the key outside the Raft log
     * and break compare-and-set. Only the store that stamped it reports it, so that it is counted once.
     */
    static boolean discardsLaterWrite(RecordMeta before, RecordMeta after, long storeId) {
        if (after.generation() != KeyRecord.OWNED
                || isDecidedByGroup(before)
                || before.siblings().isEmpty()) {
            return false;
        }
        Dot written = before.siblings().getFirst().dot();
        return written.actor().storeId() == storeId
                && after.greatest().filter(owned -> owned.hlc() < written.hlc()).isPresent();
    }

    static KeyRecord withoutFence(KeyRecord record) {
        return record.generation() == KeyRecord.FENCED ? record.of(0) : record;
    }
}
