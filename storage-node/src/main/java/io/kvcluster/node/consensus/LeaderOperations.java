package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.coordinator.GroupLeaders.Answer;
import io.kvcluster.node.coordinator.GroupLeaders.Unserved;
import io.kvcluster.node.coordinator.GroupLeaders.Write;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.raft.Effect;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads and writes on the leader of a partition's group. Conditions are evaluated against the whole log,
 * including uncommitted entries, but no response is sent before the entries that it depends on are committed. Confined
 * to the partition's loop.
 */
final class LeaderOperations {
    private static final long LOOK_AGAIN_NANOS = 20_000_000;
    private static final RecordMeta NOTHING_WRITTEN = KeyRecord.EMPTY.meta();
    private static final Proposal NOBODY_WAITS = new Proposal() {};

    private final GroupTies ties;
    private final Group group;
    private final int partition;
    private final Supplier<Ring> rings;
    private final Supplier<ConflictPolicy> policies;
    /** The operations that wait for each key promotion in progress. */
    private final Map<Key, List<Waiter>> takenOver = new HashMap<>();

    private record Waiter(Answer answer, Runnable again) {}

    LeaderOperations(
            GroupTies ties, Group group, int partition, Supplier<Ring> rings, Supplier<ConflictPolicy> policies) {
        this.ties = ties;
        this.group = group;
        this.partition = partition;
        this.rings = rings;
        this.policies = policies;
    }

    // --- writes

    void write(Write write, Answer answer) {
        group.run(() -> tryWrite(write, answer));
    }

    private void tryWrite(Write write, Answer answer) {
        if (!mayServe(answer) || isRefused(answer, group.writeObstacle(write.value() != null))) {
            return;
        }
        RecordMeta current = owned(write.key(), answer, () -> tryWrite(write, answer));
        if (current == null) {
            return;
        }
        Condition condition = write.condition();
        if (condition != null && !condition.holds(version(current))) {
            confirmMismatch(write, condition, answer);
            return;
        }
        Optional<KeyRecord> record = group.copy().written(current, write.value(), write.expiry());
        if (record.isEmpty()) {
            whenStampsAreReady(current, () -> write(write, answer));
            return;
        }
        if (ties.keeps(GroupRule.ANSWER_WHAT_IS_COMMITTED)) {
            propose(write.key(), record.get(), answer, () -> answer.written(record.get()));
        } else {
            propose(write.key(), record.get(), answer, () -> {});
            answer.written(record.get());
        }
    }

    /** Returns false if the operation has timed out or was refused by this call. */
    private boolean mayServe(Answer answer) {
        if (answer.isAbandoned()) {
            return false;
        }
        if (!group.leads()) {
            return !isRefused(answer, Unserved.NOT_THE_LEADER);
        }
        return !isRefused(answer, group.isRecovering() ? Unserved.CANNOT_SAY : null);
    }

    private static boolean isRefused(Answer answer, @Nullable Unserved obstacle) {
        if (obstacle != null) {
            answer.refused(obstacle);
        }
        return obstacle != null;
    }

    private static Unserved unserved(Effect.Refused.Why why) {
        return why == Effect.Refused.Why.OVERLOADED ? Unserved.OVERLOADED : Unserved.NOT_THE_LEADER;
    }

    private void propose(Key key, KeyRecord record, Answer answer, Runnable committed) {
        answer.proposed();
        Effect.Refused.Why why = group.propose(key, record, new Proposal() {
            @Override
            public boolean isAbandoned() {
                return answer.isAbandoned();
            }

            @Override
            public void committed() {
                committed.run();
            }

            @Override
            public void lost() {
                answer.refused(Unserved.NOT_THE_LEADER);
            }

            @Override
            public void unknown() {
                answer.unknown();
            }
        });
        if (why != null) {
            answer.refused(unserved(why));
        }
    }

    /**
     * The condition failed against an entry that may never commit. Either report the committed version after a
     * leadership check, or evaluate the write again.
     */
    private void confirmMismatch(Write write, Condition condition, Answer answer) {
        if (!ties.keeps(GroupRule.CONFIRM_A_MISMATCH)) {
            RecordMeta current = owned(write.key(), answer, () -> tryWrite(write, answer));
            if (current != null) {
                answer.mismatch(version(current));
            }
            return;
        }
        whenConfirmed(
                answer,
                () -> whenAdopted(write.key(), answer, () -> tryWrite(write, answer), () -> {
                    HeldEntry entry = group.newestCommitted(write.key());
                    KeyRecord committed = entry == null ? null : entry.record;
                    Held held = committed == null ? group.copy().known(write.key()) : new Held(committed.meta(), null);
                    if (held == null) {
                        answer.refused(Unserved.CANNOT_SAY);
                        return;
                    }
                    RecordMeta meta = held.meta();
                    long version = meta == null ? 0 : version(meta);
                    if (condition.holds(version)) {
                        // an uncommitted entry caused the mismatch
                        afterLatest(write.key(), answer, () -> tryWrite(write, answer));
                    } else if (meta != null && isExpired(meta)) {
                        deleteExpired(write.key(), meta, answer, () -> tryWrite(write, answer));
                    } else {
                        answer.mismatch(version);
                    }
                }));
    }

    /** Runs the task once the key's latest entry is committed or replaced. */
    private void afterLatest(Key key, Answer answer, Runnable then) {
        HeldEntry latest = group.newest(key);
        group.whenCommitted(latest == null ? 0 : latest.index, answer::isAbandoned, () -> group.run(then));
    }

    private void whenStampsAreReady(RecordMeta current, Runnable then) {
        group.copy().whenStampsAreReady(current.greatestHlc(), () -> ties.loop().post(then));
    }

    /**
     * A promoted key's first entry holds the result of its quorum writes, so the key cannot be read before that entry
     * commits.
     *
     * @param again runs after the entry commits, if it is still uncommitted
     * @param now runs if it is already committed
     */
    private void whenAdopted(Key key, Answer answer, Runnable again, Runnable now) {
        HeldEntry latest = group.newest(key);
        if (!ties.keeps(GroupRule.READ_AFTER_THE_TAKE_OVER)
                || latest == null
                || group.newestCommitted(key) != null
                || isOwnedInCopy(key)) {
            now.run();
        } else {
            group.whenCommitted(latest.index, answer::isAbandoned, () -> group.run(again));
        }
    }

    private boolean isOwnedInCopy(Key key) {
        Held held = group.copy().known(key);
        RecordMeta meta = held == null ? null : held.meta();
        return meta != null && meta.ownership() == KeyOwnership.OWNED;
    }

    /** The version of the live value; 0 if there is none. */
    private long version(RecordMeta meta) {
        if (meta.siblings().isEmpty()) {
            return 0;
        }
        SiblingMeta latest = meta.siblings().getFirst();
        boolean gone = latest.tombstone()
                || (latest.expiryMillis() != 0
                        && latest.expiryMillis() <= Hlc.millis(group.copy().now()));
        return gone ? 0 : latest.dot().hlc();
    }

    // --- reads

    void read(Key key, Answer answer) {
        group.run(() -> tryRead(key, answer));
    }

    void confirmLeadership(Consumer<Boolean> then) {
        group.run(() -> {
            if (!group.leads() || group.isRecovering() || group.readObstacle() != null) {
                then.accept(false);
                return;
            }
            group.read(new ReadPoint() {
                @Override
                public void reached() {
                    then.accept(true);
                }

                @Override
                public void lost() {
                    then.accept(false);
                }
            });
        });
    }

    private void tryRead(Key key, Answer answer) {
        if (mayServe(answer) && owned(key, answer, () -> tryRead(key, answer)) != null) {
            whenConfirmed(
                    answer,
                    () -> whenAdopted(
                            key,
                            answer,
                            () -> tryRead(key, answer),
                            () -> committed(key, answer, record -> answer(key, record, answer))));
        }
    }

    private void committed(Key key, Answer answer, Consumer<@Nullable KeyRecord> then) {
        HeldEntry entry = group.newestCommitted(key);
        if (entry != null) {
            then.accept(entry.record);
            return;
        }
        group.copy().read(key, new ReadListener() {
            @Override
            public void held(Held held) {
                byte[] encoded = held.encoded();
                KeyRecord record;
                try {
                    record = encoded == null ? null : RecordCodec.decode(encoded);
                } catch (MalformedRecordException damaged) {
                    refused(Refusal.CANNOT_SAY);
                    return;
                }
                group.run(() -> then.accept(record));
            }

            @Override
            public void refused(Refusal why) {
                answer.refused(Unserved.CANNOT_SAY);
            }
        });
    }

    private void answer(Key key, @Nullable KeyRecord record, Answer answer) {
        long nowMillis = Hlc.millis(group.copy().now());
        if (record != null && record.meta().expiredBy(nowMillis) != 0) {
            deleteExpired(key, record.meta(), answer, () -> tryRead(key, answer));
        } else {
            answer.read(record, nowMillis);
        }
    }

    private boolean isExpired(RecordMeta meta) {
        return meta.expiredBy(Hlc.millis(group.copy().now())) != 0;
    }

    /**
     * <b>Must</b>: no response reveals that a value has expired before its deletion is committed. A later leader with a
     * slower clock would otherwise return the value again.
     *
     * @param again repeats the operation afterwards
     */
    private void deleteExpired(Key key, RecordMeta expired, Answer answer, Runnable again) {
        RecordMeta current = owned(key, answer, again);
        if (current == null) {
            return;
        }
        if (current.equals(expired)) {
            if (isRefused(answer, group.writeObstacle(false))) {
                return;
            }
            Optional<KeyRecord> deleted = group.copy().written(current, null, Expiry.NEVER);
            if (deleted.isEmpty()) {
                whenStampsAreReady(current, () -> group.run(again));
                return;
            }
            Effect.Refused.Why why = group.propose(key, deleted.get(), NOBODY_WAITS);
            if (why != null) {
                answer.refused(unserved(why));
                return;
            }
        }
        afterLatest(key, answer, again);
    }

    private void whenConfirmed(Answer answer, Runnable then) {
        if (isRefused(answer, group.readObstacle())) {
            return;
        }
        group.read(new ReadPoint() {
            @Override
            public void reached() {
                then.run();
            }

            @Override
            public void lost() {
                answer.refused(Unserved.NOT_THE_LEADER);
            }
        });
    }

    // --- key promotion and release

    /**
     * Returns the latest metadata of a key that the group owns. Otherwise returns null, after either refusing the
     * operation or scheduling {@code again} to run once the key is promoted.
     */
    private @Nullable RecordMeta owned(Key key, Answer answer, Runnable again) {
        if (!group.leads()) {
            answer.refused(Unserved.NOT_THE_LEADER);
            return null;
        }
        HeldEntry entry = ties.keeps(GroupRule.JUDGE_BY_THE_WHOLE_LOG) ? group.newest(key) : group.newestCommitted(key);
        if (entry != null) {
            if (!entry.isRelease || isOnlyWriter()) {
                return entry.meta();
            }
            group.storedUpTo(); // store the release now; the key can be promoted again afterwards
            ties.loop().after(LOOK_AGAIN_NANOS, () -> group.run(again));
            return null;
        }
        Held held = group.copy().known(key);
        if (held == null) {
            answer.refused(Unserved.CANNOT_SAY);
            return null;
        }
        RecordMeta meta = held.meta();
        boolean released = meta != null && meta.ownership() == KeyOwnership.RELEASED;
        if (meta != null && (meta.ownership() == KeyOwnership.OWNED || (released && isOnlyWriter()))) {
            return meta;
        }
        if (meta == null && isOnlyWriter()) {
            return isRefused(answer, group.copy().damaged() ? Unserved.CANNOT_SAY : null) ? null : NOTHING_WRITTEN;
        }
        if (!policies.get().equals(ConflictPolicy.LAST_WRITER_WINS)) {
            answer.refused(Unserved.NEEDS_LAST_WRITER_WINS);
        } else {
            takeOver(key, meta == null ? 0 : meta.valueBytes(), new Waiter(answer, again));
        }
        return null;
    }

    /**
     * In single-leader mode the local replica has every earlier quorum write, so a promotion need not query other
     * replicas.
     *
     * <p><b>Must</b>: false once quorum writes may resume, because an uncommitted entry could then hide an acknowledged
     * write.
     */
    private boolean isOnlyWriter() {
        Ring ring = rings.get();
        return ring.hasSingleLeader(partition)
                && (ring.targetHasSingleLeader(partition)
                        || ring.move(partition).getPhase() == MovePhase.COPY);
    }

    /**
     * Releases a deleted key to leaderless quorums, so that its tombstone can be collected. Requires last-writer-wins,
     * because the key could not be promoted again under another policy.
     */
    void release(Key key) {
        group.run(() -> {
            Held held = group.copy().known(key);
            boolean may = group.leads()
                    && group.writeObstacle(false) == null
                    && group.newest(key) == null
                    && !takenOver.containsKey(key)
                    && policies.get().equals(ConflictPolicy.LAST_WRITER_WINS);
            RecordMeta meta = held == null ? null : held.meta();
            if (may && meta != null && meta.ownership() == KeyOwnership.OWNED && version(meta) == 0) {
                Optional<KeyRecord> gone = group.copy().written(meta, null, Expiry.NEVER);
                if (gone.isPresent()) {
                    group.propose(key, gone.get().withOwnership(KeyOwnership.RELEASED), NOBODY_WAITS);
                } else {
                    whenStampsAreReady(meta, () -> release(key));
                }
            }
        });
    }

    /** @param valueBytes the size of the local value, as an estimate of each replica's response */
    private void takeOver(Key key, long valueBytes, Waiter waiter) {
        List<Waiter> waiting = takenOver.get(key);
        if (waiting != null) {
            waiting.add(waiter);
            return;
        }
        Ring ring = rings.get();
        TakeOver takeOver = new TakeOver(ties, group, ring, partition, isOnlyWriter(), key, new Adoption(key));
        long bytes = valueBytes * ring.holders(partition).size();
        if (isRefused(waiter.answer(), group.writeObstacle(false))
                || isRefused(waiter.answer(), bytes > 0 && !ties.memory().admitsValues() ? Unserved.OVERLOADED : null)
                || isRefused(
                        waiter.answer(),
                        takeOver.canFinishWith(ties.peers()::isUp) ? null : Unserved.TOO_FEW_REPLICAS)) {
            return;
        }
        if (!takeOver.canFinishWith(ties.peers()::isLinked)) {
            ties.loop()
                    .after(
                            LOOK_AGAIN_NANOS,
                            () -> group.run(waiter.again())); // a replica is reconnecting, or will soon be marked down
            return;
        }
        takenOver.put(key, new ArrayList<>(List.of(waiter)));
        takeOver.start(bytes);
    }

    /** Proposes the first entry of a key once its replicas are fenced. */
    private final class Adoption implements TakeOver.Listener {
        private final Key key;

        Adoption(Key key) {
            this.key = key;
        }

        @Override
        public boolean isWanted() {
            List<Waiter> waiting = takenOver.get(key);
            if (waiting == null) {
                return false;
            }
            waiting.removeIf(waiter -> waiter.answer().isAbandoned());
            return !waiting.isEmpty();
        }

        @Override
        public void fenced(KeyRecord merged) {
            Optional<KeyRecord> adopted = adopted(merged);
            if (adopted.isEmpty()) {
                whenStampsAreReady(merged.meta(), () -> group.run(() -> goOn(key)));
                return;
            }
            Effect.Refused.Why why = group.propose(key, adopted.get(), new Proposal() {
                @Override
                public void committed() {
                    ties.events().tookOver(partition);
                }
            });
            if (why == null) {
                goOn(key);
            } else {
                outdated();
            }
        }

        @Override
        public void outdated() {
            ties.loop().after(LOOK_AGAIN_NANOS, () -> goOn(key));
        }
    }

    /**
     * An absent key is promoted as a tombstone with a timestamp. Without one, a leftover copy of the record would win
     * over any later write. Returns empty while no timestamp is available.
     */
    private Optional<KeyRecord> adopted(KeyRecord merged) {
        return merged.siblings().isEmpty()
                ? group.copy().written(merged.meta(), null, Expiry.NEVER)
                : Optional.of(merged.withOwnership(KeyOwnership.OWNED));
    }

    /** Retries the waiting operations after the current task. */
    private void goOn(Key key) {
        List<Waiter> waiting = takenOver.remove(key);
        if (waiting != null) {
            waiting.forEach(waiter -> group.run(waiter.again()));
        }
    }
}
