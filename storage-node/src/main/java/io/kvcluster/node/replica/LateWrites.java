package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles changes whose timestamps are at or below this replica's promise or the watermark (ADR 17).
 *
 * <p>Below the durable <b>watermark</b>, all replicas have repaired with each other. An unknown version from that range
 * was superseded by a tombstone that may already be collected, so it is dropped. A suspect partition accepts such
 * versions, because it is being restored.
 */
final class LateWrites {
    private final int partition;
    private final RecordStore store;
    private final Promises promises;
    private final ReplicaEvents events;

    LateWrites(int partition, RecordStore store, Promises promises, ReplicaEvents events) {
        this.partition = partition;
        this.store = store;
        this.promises = promises;
        this.events = events;
    }

    /**
     * A client's write from another coordinator. It is refused at or below the promise unless the current record covers
     * it.
     */
    Change refuseBelowPromise(KeyRecord incoming, Change change) {
        return incoming.greatestHlc() > promises.upTo()
                ? change
                : (meta, full) -> {
                    Decision decision = change.decide(meta, full);
                    if (decision instanceof Decision.Covered || incoming.greatestHlc() > promises.upTo()) {
                        return decision;
                    }
                    if (incoming.greatestHlc() <= store.repairedUpTo(partition)) {
                        events.writeBelowWatermark();
                    }
                    return new Decision.Refuse(Refusal.BELOW_WATERMARK);
                };
    }

    /** A record from repair. Unknown versions at or below the watermark are dropped. */
    Change ofRepair(KeyRecord incoming, Function<KeyRecord, Change> merge) {
        return (meta, full) -> {
            long watermark = store.isSuspect(partition) ? 0 : store.repairedUpTo(partition);
            KeyRecord rest = watermark == 0 ? incoming : withoutCovered(incoming, meta, watermark);
            return rest.siblings().isEmpty() && !incoming.siblings().isEmpty()
                    ? Decision.Covered.COVERED
                    : merge.apply(rest).decide(meta, full);
        };
    }

    /**
     * A record written by the Raft group. Log replay or a returning store can deliver it again after the key was
     * released and collected. It is dropped if it is below the watermark and the key is now leaderless and has not seen
     * it.
     */
    Change ofGroup(KeyRecord incoming, Change merge) {
        return (meta, full) -> {
            boolean old = !store.isSuspect(partition) && incoming.greatestHlc() <= store.repairedUpTo(partition);
            boolean collected = old
                    && (isCollectableRelease(meta) || (OwnershipRules.isLeaderless(meta) && !isSeen(incoming, meta)));
            return collected || OwnershipRules.predatesRelease(incoming, meta)
                    ? Decision.Covered.COVERED
                    : merge.decide(meta, full);
        };
    }

    /**
     * A record from repair. Log damage can bring back a Raft record of a key that was since released, collected and
     * rewritten. A suspect replica replaces such a record with the later write, behind a fence in case the group still
     * owns the key.
     *
     * <p><b>Must</b>: the record never reaches {@link #ofGroup} on another replica. If one store wrote both, the later
     * write's context covers it, so it would pass for a promotion and replace that write.
     */
    Change fenceIfResurrected(KeyRecord incoming, Change merge) {
        return (meta, full) -> {
            boolean mayBeResurrected = meta != null
                    && meta.ownership() == KeyOwnership.OWNED
                    && store.isSuspect(partition)
                    && meta.greatestHlc() <= store.repairedUpTo(partition)
                    && incoming.ownership() == KeyOwnership.LEADERLESS
                    && !incoming.siblings().isEmpty()
                    && incoming.greatestHlc() > meta.greatestHlc();
            if (!mayBeResurrected) {
                return merge.decide(meta, full);
            }
            KeyRecord fenced = OwnershipRules.fenced(incoming);
            return new Decision.Append(fenced, RecordCodec.encode(fenced));
        };
    }

    /**
     * A Raft record from a replaced member. The group kept all committed writes, so a replica without a Raft record of
     * the key is not missing one: the key may have been released, collected and rewritten since. The context cannot
     * decide this, because it covers all earlier timestamps of an actor.
     */
    Change ofGroupFromReplacedMember(KeyRecord incoming, Change merge) {
        return (meta, full) -> {
            boolean old = !store.isSuspect(partition) && incoming.greatestHlc() <= promises.upTo();
            return (old && (!OwnershipRules.isWrittenByGroup(meta) || isCollectableRelease(meta)))
                            || OwnershipRules.predatesRelease(incoming, meta)
                    ? Decision.Covered.COVERED
                    : merge.decide(meta, full);
        };
    }

    /**
     * A record from a replaced member, which the remaining replicas no longer include in their watermark. No watermark
     * exceeds this replica's promise, so a newer record merges normally. An older one may already be below another
     * replica's watermark and counts as deleted here too. It is dropped completely, so that its context supersedes
     * nothing.
     */
    Change ofReplacedMember(KeyRecord incoming, Function<KeyRecord, Change> merge) {
        Change change = ofRepair(incoming, merge);
        return (meta, full) -> !store.isSuspect(partition) && oldestUnknown(incoming, meta) <= promises.upTo()
                ? Decision.Covered.COVERED
                : change.decide(meta, full);
    }

    /** <b>Must</b>: such a release counts as absent. An index rebuild can restore it after later records of the key were collected. */
    private boolean isCollectableRelease(@Nullable RecordMeta meta) {
        return meta != null
                && meta.ownership() == KeyOwnership.RELEASED
                && Collectable.isCollectableAt(meta, store.repairedUpTo(partition));
    }

    /** The lowest timestamp among the incoming versions that the current context does not cover. */
    private static long oldestUnknown(KeyRecord incoming, @Nullable RecordMeta held) {
        long oldest = Long.MAX_VALUE;
        for (Sibling sibling : incoming.siblings()) {
            if (held == null || !held.context().covers(sibling.dot())) {
                oldest = Math.min(oldest, sibling.dot().hlc());
            }
        }
        return oldest;
    }

    private static boolean isSeen(KeyRecord incoming, @Nullable RecordMeta held) {
        if (incoming.siblings().isEmpty()) {
            return held == null || held.siblings().isEmpty(); // older releases promoted absent keys without a timestamp
        }
        return held != null
                && held.context().covers(incoming.siblings().getFirst().dot());
    }

    /** Drops the versions at or below the watermark that the replica does not hold. */
    static KeyRecord withoutCovered(KeyRecord incoming, @Nullable RecordMeta held, long watermark) {
        List<Sibling> rest = new ArrayList<>(incoming.siblings().size());
        for (Sibling sibling : incoming.siblings()) {
            if (sibling.dot().hlc() > watermark || (held != null && holds(held, sibling))) {
                rest.add(sibling);
            }
        }
        return rest.size() == incoming.siblings().size()
                ? incoming
                : new KeyRecord(incoming.ownership(), rest, incoming.context());
    }

    private static boolean holds(RecordMeta held, Sibling sibling) {
        for (SiblingMeta mine : held.siblings()) {
            if (mine.dot().equals(sibling.dot())) {
                return true;
            }
        }
        return false;
    }
}
