package io.kvcluster.node.consensus;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.raft.GroupTerm;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.Ring;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader's log and records during one term, as transactions use them. Confined to the partition's loop. */
public final class TermLog {
    private final RaftContext context;
    private final RaftReplica replica;
    private final LeaderExecutor executor;
    private final int partition;
    private final Supplier<Ring> rings;
    private final Term term;
    private boolean open = true;

    TermLog(RaftContext context, RaftReplica replica, LeaderExecutor executor, int partition, Supplier<Ring> rings) {
        this.context = context;
        this.replica = replica;
        this.executor = executor;
        this.partition = partition;
        this.rings = rings;
        this.term = replica.term();
    }

    public int partition() {
        return partition;
    }

    public GroupTerm encodedTerm() {
        return RaftCodec.encode(term);
    }

    public Ring ring() {
        return rings.get();
    }

    public Loop loop() {
        return context.loop();
    }

    public RaftMemory memory() {
        return context.memory();
    }

    public RaftStateMachine stateMachine() {
        return replica.stateMachine();
    }

    // --- lifecycle

    /** <b>Must</b>: nothing is proposed once this is false. Another leader may have declared the attempts aborted. */
    public boolean isOpen() {
        return open;
    }

    void close() {
        open = false;
    }

    /** Runs the task as a task of the group, unless the term has ended by then. */
    public void run(Runnable task) {
        replica.run(() -> {
            if (open) {
                task.run();
            }
        });
    }

    /** As {@link #run}, for a task that checks the leadership itself. */
    public void runInAnyTerm(Runnable task) {
        replica.run(task);
    }

    // --- the state of the group; see the methods of RaftReplica with these names

    public boolean isRecovering() {
        return replica.isRecovering();
    }

    public boolean isStalled() {
        return replica.isStalled();
    }

    public boolean mayFindSpace() {
        return replica.mayFindSpace();
    }

    public @Nullable LeaderRefusal readObstacle() {
        return replica.readObstacle();
    }

    public @Nullable LeaderRefusal writeObstacle(boolean storesValues, long bytes) {
        return replica.writeObstacle(storesValues, bytes);
    }

    public long lastIndex() {
        return replica.lastIndex();
    }

    public void whenCommitted(long index, BooleanSupplier abandoned, Runnable then) {
        replica.whenCommitted(index, abandoned, then);
    }

    public void whenStored(Consumer<Boolean> then) {
        replica.whenStored(then);
    }

    // --- reads

    /** Runs the task once a quorum has confirmed this leader, or else refuses the requester. */
    public void afterReadIndex(Requester requester, Runnable then) {
        executor.afterReadIndex(requester, then);
    }

    /** Returns the latest metadata of a key that the group owns, or null after refusing the requester or scheduling its retry. */
    public @Nullable RecordMeta ownedMetaOrPromote(Key key, Requester requester, Runnable retry) {
        return executor.ownedMetaOrPromote(key, requester, retry);
    }

    /** Whether this tombstone only promoted an absent key. False for one that is old, or of another leader. */
    public boolean isPromotedAbsence(Dot dot) {
        return executor.isPromotedAbsence(dot);
    }

    /** Whether the key has a record in the log that is not stored yet. */
    public boolean contains(Key key) {
        return replica.newest(key) != null;
    }

    /** The key's metadata after the whole log; {@link RecordMeta#EMPTY} if it is absent, and null if it is unreadable. */
    public @Nullable RecordMeta latestMeta(Key key) {
        LoggedRecord logged = replica.newest(key);
        if (logged != null) {
            return logged.meta();
        }
        RecordView held = replica.stateMachine().lookup(key);
        RecordMeta meta = held == null ? null : held.meta();
        return meta != null || held == null || replica.stateMachine().damaged() ? meta : RecordMeta.EMPTY;
    }

    /**
     * Reads the key's record after the whole log. The caller must keep the key from changing meanwhile.
     *
     * @param then runs in a task of the group, unless the requester is refused or the term ends
     */
    public void readLatest(Key key, Requester requester, Consumer<KeyRecord> then) {
        LoggedRecord logged = replica.newest(key);
        if (logged == null) {
            executor.readCommitted(key, requester, stored -> {
                if (open) {
                    then.accept(stored == null ? KeyRecord.EMPTY : stored);
                }
            });
        } else if (logged.record != null) {
            then.accept(logged.record);
        } else {
            // An evicted entry is read back when it is applied.
            executor.afterLatest(key, requester, () -> run(() -> readLatest(key, requester, then)));
        }
    }

    // --- writes

    /** Issues a dot above {@code floor}. If there is none yet, returns empty and runs the retry later. */
    public Optional<Dot> nextDot(long floor, Runnable retry) {
        Optional<Dot> dot = replica.stateMachine().nextDot(floor);
        if (dot.isEmpty()) {
            replica.stateMachine()
                    .whenTimestampReserved(floor, () -> context.loop().post(() -> run(retry)));
        }
        return dot;
    }

    /** Proposes the records as one entry. Returns null, or the reason for a refusal. The other parameters are those of {@code GroupEntry}. */
    public @Nullable LeaderRefusal propose(Map<Key, KeyRecord> records, long clock, boolean urgent, Proposal proposal) {
        Map.Entry<Key, KeyRecord> first = records.entrySet().iterator().next();
        // Such an entry does not start transactions in the cluster, which would give backups more work.
        boolean plain = records.size() == 1 && !InternalKeys.includes(first.getKey());
        Effect.Refused.Cause why = replica.propose(
                plain
                        ? RaftEntry.of(term, first.getKey(), first.getValue())
                        : RaftEntry.ofTransaction(term, records, clock, urgent),
                proposal);
        return why == null ? null : LeaderExecutor.toRefusal(why);
    }

    public boolean acceptsMarkers() {
        return context.space().get() != LogSpace.EXHAUSTED
                && !replica.isStalled()
                && replica.writeObstacle(null) == null;
    }

    /** Proposes the promise that no later entry has a version up to this timestamp. */
    public void proposeMarker(long closed) {
        replica.stateMachine().advanceClockPast(closed);
        replica.propose(RaftEntry.marker(term, closed), new Proposal() {});
    }
}
