package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules for keys that move between leaderless quorums and the Raft group (ADR 27).
 *
 * <p><b>Must</b>: a replica refuses quorum writes of a key that is fenced or Raft-owned. Otherwise an acknowledged
 * write could be lost or a read could be stale.
 */
final class OwnershipRules {
    private static final Decision OWNED = new Decision.Refuse(Refusal.OWNED);

    private OwnershipRules() {}

    static boolean isLeaderless(@Nullable RecordMeta meta) {
        return meta == null || meta.ownership() == KeyOwnership.LEADERLESS;
    }

    /** Whether the Raft group wrote the record. Includes released keys. */
    static boolean isWrittenByGroup(@Nullable RecordMeta meta) {
        return meta != null && (meta.ownership() == KeyOwnership.OWNED || meta.ownership() == KeyOwnership.RELEASED);
    }

    /**
     * Guards a quorum write or write-back.
     *
     * @param claimed whether the key has an unstored Raft entry, which this replica may have helped to commit, or the
     *     partition has a single leader
     */
    static Change guardQuorumWrite(BooleanSupplier claimed, Change change) {
        return (meta, full) -> isLeaderless(meta) && !claimed.getAsBoolean() ? change.decide(meta, full) : OWNED;
    }

    /**
     * Guards a record from repair. A fence must not block repair, or the copy that a move waits for would never complete.
     */
    static Change guardRepair(KeyRecord incoming, Change change) {
        Change merge = behindFence(change);
        return (meta, full) -> {
            boolean decided = meta != null
                    && meta.ownership() == KeyOwnership.OWNED
                    && incoming.ownership() == KeyOwnership.LEADERLESS;
            boolean nothing = meta == null && incoming.equals(KeyRecord.EMPTY);
            return decided || nothing || predatesRelease(incoming, meta)
                    ? Decision.Covered.COVERED
                    : merge.decide(meta, full);
        };
    }

    /**
     * Returns the record with a fence. The fence of a released key keeps only the context, which distinguishes it from the fence
     * of a leaderless delete.
     */
    static KeyRecord fenced(KeyRecord record) {
        return record.ownership() == KeyOwnership.RELEASED
                ? new KeyRecord(KeyOwnership.FENCED, List.of(), record.context())
                : record.withOwnership(KeyOwnership.FENCED);
    }

    /**
     * Whether a Raft record is from before the release of a key that has been fenced again. A lagging replica still has it.
     *
     * <p><b>Must</b>: such a record does not replace the fence, although a Raft record replaces any other fenced one. A leader
     * would take it for a completed promotion, and accept writes that quorum reads on the unfenced replicas miss.
     */
    static boolean predatesRelease(KeyRecord incoming, @Nullable RecordMeta meta) {
        return meta != null && meta.ownership() == KeyOwnership.FENCED && predatesRelease(incoming.meta(), meta);
    }

    private static boolean predatesRelease(RecordMeta owned, RecordMeta fence) {
        return fence.siblings().isEmpty()
                && owned.ownership() == KeyOwnership.OWNED
                && owned.greatestHlc() < fence.greatestHlc()
                && fence.context().covers(owned.context());
    }

    /**
     * Guards a record from repair that may be the fence of a released key. A replica that still has the earlier Raft record
     * stores the release instead. It may have no other source of it, and would block the next promotion.
     */
    static Change releaseIfFencedSince(KeyRecord incoming, Change change) {
        if (incoming.ownership() != KeyOwnership.FENCED) {
            return change;
        }
        return (meta, full) -> {
            if (meta == null || !predatesRelease(meta, incoming.meta())) {
                return change.decide(meta, full);
            }
            Context.Entry last =
                    Collections.max(incoming.context().entries(), Comparator.comparingLong(Context.Entry::hlc));
            KeyRecord released = new KeyRecord(
                    KeyOwnership.RELEASED,
                    List.of(Sibling.tombstone(new Dot(last.hlc(), last.actor()))),
                    incoming.context());
            return new Decision.Append(released, RecordCodec.encode(released));
        };
    }

    /** Applies a change as if the key were not fenced, and keeps the fence. */
    static Change behindFence(Change change) {
        return (meta, full) -> {
            if (meta == null || meta.ownership() != KeyOwnership.FENCED) {
                return change.decide(meta, full);
            }
            RecordMeta held = new RecordMeta(KeyOwnership.LEADERLESS, meta.siblings(), meta.context());
            Decision decision = change.decide(held, full == null ? null : full.withOwnership(KeyOwnership.LEADERLESS));
            if (decision instanceof Decision.Append(KeyRecord record, byte[] _)
                    && record.ownership() != KeyOwnership.OWNED) {
                KeyRecord fenced = fenced(record);
                return new Decision.Append(fenced, RecordCodec.encode(fenced));
            }
            return decision;
        };
    }

    /**
     * Whether a Raft-owned record replaces a later write that this store coordinated. Keeping that write would change
     * the key outside the Raft log and break compare-and-set. Only the coordinating store reports it, so that it is
     * counted once.
     */
    static boolean discardsLaterWrite(RecordMeta before, RecordMeta after, long storeId) {
        if (after.ownership() != KeyOwnership.OWNED
                || isWrittenByGroup(before)
                || before.siblings().isEmpty()) {
            return false;
        }
        Dot written = before.siblings().getFirst().dot();
        return written.actor().storeId() == storeId
                && after.greatest().filter(owned -> owned.hlc() < written.hlc()).isPresent();
    }

    static KeyRecord withoutFence(KeyRecord record) {
        return record.ownership() == KeyOwnership.FENCED ? record.withOwnership(KeyOwnership.LEADERLESS) : record;
    }
}
