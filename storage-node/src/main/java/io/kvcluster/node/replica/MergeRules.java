package io.kvcluster.node.replica;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the changes that merge incoming records and client writes under the current conflict policy. */
public final class MergeRules {
    private final Supplier<ConflictPolicy> policies;
    private final TimestampSource timestamps;
    private final ReplicaEvents events;

    public MergeRules(Supplier<ConflictPolicy> policies, TimestampSource timestamps, ReplicaEvents events) {
        this.policies = policies;
        this.timestamps = timestamps;
        this.events = events;
    }

    /** False under last-writer-wins, where a later timestamp replaces even versions that this replica never saw. */
    boolean keepsSiblings() {
        return !policies.get().equals(ConflictPolicy.LAST_WRITER_WINS);
    }

    KeyRecord join(KeyRecord one, KeyRecord other) {
        return policies.get().merge(one, other).record();
    }

    /** @param encoded the incoming record's bytes, reused if it is stored unchanged */
    Change incomingRecordChange(KeyRecord incoming, byte[] encoded) {
        return (meta, full) -> {
            if (meta == null) {
                return new Decision.Append(incoming, encoded);
            }
            ConflictPolicy policy = policies.get();
            if (full != null) {
                return afterMerge(full, policy.merge(full, incoming), incoming, encoded);
            }
            return switch (policy.merge(meta, incoming)) {
                case ConflictPolicy.MetaMerge.CurrentCovers covers -> {
                    events.discarded(covers.discarded());
                    yield Decision.Covered.COVERED;
                }
                case ConflictPolicy.MetaMerge.IncomingWins wins -> append(wins.merged(), incoming, encoded);
                case ConflictPolicy.MetaMerge.NeedsBoth _ -> Decision.NeedsValues.NEEDS_VALUES;
            };
        };
    }

    /** Like {@link #incomingRecordChange}, for the part of the record that remains after filtering. */
    Function<KeyRecord, Change> ofRest(KeyRecord incoming, byte[] encoded) {
        return rest -> incomingRecordChange(
                rest, rest.siblings().size() == incoming.siblings().size() ? encoded : RecordCodec.encode(rest));
    }

    private Decision afterMerge(KeyRecord held, ConflictPolicy.Merged merged, KeyRecord incoming, byte[] encoded) {
        if (merged.record().equals(held)) {
            count(merged);
            return Decision.Covered.COVERED;
        }
        return append(merged, incoming, encoded);
    }

    private Decision append(ConflictPolicy.Merged merged, KeyRecord incoming, byte[] encoded) {
        count(merged);
        KeyRecord record = merged.record();
        return new Decision.Append(record, record.equals(incoming) ? encoded : RecordCodec.encode(record));
    }

    private void count(ConflictPolicy.Merged merged) {
        events.discarded(merged.discarded());
        if (merged.dotReused()) {
            events.dotReused();
        }
    }

    Change clientWriteChange(ClientWrite write) {
        return (meta, full) -> {
            // Read once: a new ring can change the policy at any time, and mixing two policies would lose siblings.
            ConflictPolicy policy = policies.get();
            KeyRecord current = current(policy, meta, full, write);
            if (current == null) {
                return Decision.NeedsValues.NEEDS_VALUES;
            }
            if (!current.context().covers(write.nonMembers())) {
                return new Decision.Refuse(Refusal.BAD_CONTEXT);
            }
            long floor = Math.max(
                    write.queried().greatestHlc(),
                    Math.max(current.greatestHlc(), write.context().greatestHlc()));
            Optional<Dot> dot = timestamps.next(floor);
            if (dot.isEmpty()) {
                return new Decision.AwaitTimestamp(floor);
            }
            return switch (policy.write(
                    current, sibling(write.value(), write.expiry(), dot.get()), seen(policy, write))) {
                case ConflictPolicy.Write.Written written -> {
                    if (written.record().siblings().size() > 1) {
                        events.kept(written.record().siblings().size() - 1);
                    }
                    if (written.manySiblings()) {
                        events.manySiblings(written.record().siblings().size());
                    }
                    yield new Decision.Append(written.record(), RecordCodec.encode(written.record()));
                }
                case ConflictPolicy.Write.TooManySiblings _ -> new Decision.Refuse(Refusal.TOO_MANY_SIBLINGS);
            };
        };
    }

    /**
     * Under last-writer-wins a write supersedes all earlier versions, including those found by the version query.
     * Recording them keeps them superseded if the policy later changes to one with siblings.
     */
    private static Context seen(ConflictPolicy policy, ClientWrite write) {
        return policy.equals(ConflictPolicy.LAST_WRITER_WINS)
                ? write.context().merge(write.queried())
                : write.context();
    }

    /** @param value null for a delete */
    Sibling sibling(byte @Nullable [] value, Expiry expiry, Dot dot) {
        if (value == null) {
            return Sibling.tombstone(dot);
        }
        return expiry.ttlMillis() == 0
                ? Sibling.value(dot, value)
                // A timestamp may lag behind the clock while its reservation is late, which must not shorten the TTL.
                : Sibling.expiring(
                        dot, value, expiry.expiresAtMillis(Hlc.millis(Math.max(dot.hlc(), timestamps.now()))));
    }

    /**
     * The current record, without values if none survives the write. Returns null if values are needed but not loaded.
     */
    private static @Nullable KeyRecord current(
            ConflictPolicy policy, @Nullable RecordMeta meta, @Nullable KeyRecord full, ClientWrite write) {
        if (full != null) {
            return full;
        }
        if (meta == null) {
            return KeyRecord.EMPTY;
        }
        boolean noneSurvives = policy.equals(ConflictPolicy.LAST_WRITER_WINS)
                || meta.siblings().stream().allMatch(sibling -> write.context().covers(sibling.dot()));
        return noneSurvives ? new KeyRecord(meta.ownership(), List.of(), meta.context()) : null;
    }
}
