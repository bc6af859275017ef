package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges a record from a linked cluster with this replica's record and watermark, without storing the result. Confined
 * to the partition's loop.
 *
 * <p><b>Must</b>: only the result is sent to the other replicas, and only a replica that is not suspect computes it. A
 * suspect replica ignores the watermark and may lack a tombstone, so a delayed duplicate would restore a deleted value.
 */
public final class ImportedRecords {
    public interface Listener {
        /** @param merged null if every replica already has the record, or has collected its replacement */
        void onMerged(@Nullable KeyRecord merged);

        void refused(Refusal why);
    }

    private final PartitionReplica replica;
    private final Supplier<ConflictPolicy> policies;

    public ImportedRecords(PartitionReplica replica, Supplier<ConflictPolicy> policies) {
        this.replica = replica;
        this.policies = policies;
    }

    public void merge(Key key, KeyRecord incoming, long watermark, long epoch, Listener listener) {
        RaftStateMachine state = replica.stateMachine();
        RecordView held = state.lookup(key);
        if (held == null || state.suspect() || state.checkEpoch(epoch) != null) {
            listener.refused(Refusal.CANNOT_SAY);
            return;
        }
        RecordMeta meta = held.meta();
        KeyRecord rest = LateWrites.withoutCovered(incoming, meta, watermark);
        if (rest.siblings().isEmpty()) {
            listener.onMerged(null);
        } else if (meta == null) {
            listener.onMerged(rest);
        } else if (policies.get().merge(meta, rest) instanceof ConflictPolicy.MetaMerge.IncomingWins wins) {
            listener.onMerged(wins.merged().record());
        } else {
            mergeWithValues(key, rest, epoch, listener);
        }
    }

    /**
     * Returns whether a version was deleted here, so that no further record may arrive to replace it in the linked cluster. Empty if the replica cannot tell.
     *
     * <p><b>Must</b>: false for a version that a live value has replaced. Otherwise the key would be missing there until that value arrives.
     */
    public Optional<Boolean> wasDeleted(Key key, Dot version, long watermark, long nowMillis, long epoch) {
        RaftStateMachine state = replica.stateMachine();
        RecordView view = state.lookup(key);
        if (view == null || replica.feed().isSuspect() || state.checkEpoch(epoch) != null) {
            return Optional.empty();
        }
        RecordMeta held = Objects.requireNonNullElse(view.meta(), RecordMeta.EMPTY);
        if (held.siblings().stream().anyMatch(sibling -> sibling.dot().equals(version))) {
            return Optional.of(false);
        }
        boolean replaced = policies.get().equals(ConflictPolicy.LAST_WRITER_WINS)
                ? held.greatest()
                        .filter(newest -> newest.compareTo(version) > 0)
                        .isPresent()
                : held.context().covers(version);
        return Optional.of(replaced ? held.isDeletedAt(nowMillis) : version.hlc() <= watermark && !state.hasEntry(key));
    }

    private void mergeWithValues(Key key, KeyRecord incoming, long epoch, Listener listener) {
        replica.read(key, epoch, Integer.MAX_VALUE, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] encoded = held.encoded();
                // Also null if the record was collected since the lookup. The next attempt sees the higher watermark.
                KeyRecord local = encoded == null ? null : replica.decodeOrReportCorrupt(key, encoded);
                if (local == null) {
                    listener.refused(Refusal.CANNOT_SAY);
                } else {
                    listener.onMerged(policies.get().merge(local, incoming).record());
                }
            }

            @Override
            public void refused(Refusal why) {
                listener.refused(why);
            }
        });
    }
}
