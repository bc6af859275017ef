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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader's log and records during one term, as transactions use them. Confined to the partition's loop. */
public final class TermLog {
    private final RaftContext context;
    private final PartitionLog replica;
    private final LeaderExecutor executor;
    private final int partition;
    private final Supplier<Ring> rings;
    private final Term term;
    private boolean open = true;

    TermLog(RaftContext context, PartitionLog replica, LeaderExecutor executor, int partition, Supplier<Ring> rings) {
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

    // --- the state of the group; see the methods of PartitionLog and WriteAdmission with these names

    public boolean isRecovering() {
        return replica.isRecovering();
    }

    public boolean isStalled() {
        return replica.share.log.isStalled();
    }

    public boolean mayFindSpace() {
        return replica.share.admission.mayFindSpace();
    }

    public @Nullable LeaderRefusal readObstacle() {
        return replica.share.admission.readObstacle();
    }

    public @Nullable LeaderRefusal writeObstacle(boolean storesValues, long bytes) {
        return replica.share.admission.writeObstacle(storesValues, bytes);
    }

    /** Runs the task once the entries of earlier terms are committed. */
    public void whenInheritedAreCommitted(Runnable then) {
        replica.share.whenCommitted(replica.share.entries.last(), () -> false, then);
    }

    /** Reports true when the partition's records in the log are stored, or false after a timeout. */
    public void whenStored(Consumer<Boolean> then) {
        replica.share.whenStored(replica.lastUnstoredIndex(), then);
    }

    // --- the other partitions of the log

    /** Whether an entry of this log can write the partition. */
    public boolean orders(int other) {
        return replica.share.layout.shareOf(other) >= 0;
    }

    /** For a partition that this log {@link #orders}. */
    public boolean sharesLoopWith(int other) {
        return replica.share.layout.shareOf(other) == replica.share.layout.shareOf(partition);
    }

    /** Runs the task in a task of another partition of this log, on that partition's loop, unless the log has closed. */
    public void runIn(int other, Runnable task) {
        if (replica.share.log.shareOf(other) instanceof LogShare share) {
            share.tasks.submit(task);
        }
    }

    /** As {@link RaftGroups#inTerm}, on the loop of another partition of this log. <b>Must</b>: its term is the same as this one. */
    public void inSameTerm(int other, Requester requester, Consumer<KeyGate> task) {
        if (replica.share.log.shareOf(other) instanceof LogShare share) {
            share.tasks.submit(() -> share.partition(other).operations.tryInTerm(requester, gate -> {
                if (!requester.refuseIf(share.term().equals(term) ? null : LeaderRefusal.NOT_THE_LEADER)) {
                    task.accept(gate);
                }
            }));
        }
    }

    /**
     * Announces that another loop may propose a write with any version above the returned timestamp. Until {@link #unhold}, no
     * closed time and no promise to repair passes it.
     */
    public long hold() {
        long now = replica.stateMachine().now();
        replica.hold(now);
        return now;
    }

    public void unhold(long hlc) {
        replica.unhold(hlc);
    }

    // --- reads

    /** Runs the task once a quorum has confirmed this leader, or else refuses the requester. */
    public void afterReadIndex(Requester requester, Runnable then) {
        executor.afterReadIndex(requester, false, then);
    }

    /** As {@link #afterReadIndex}, but also waits until all entries that have been proposed are committed in this term. */
    public void afterWholeLog(Requester requester, Runnable then) {
        executor.afterReadIndex(requester, true, then);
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
        return propose(records, clock, urgent, Map.of(), proposal);
    }

    /** @param whenKnown see {@link LogShare#propose} */
    public @Nullable LeaderRefusal propose(
            Map<Key, KeyRecord> records,
            long clock,
            boolean urgent,
            Map<Integer, Runnable> whenKnown,
            Proposal proposal) {
        Map.Entry<Key, KeyRecord> first = records.entrySet().iterator().next();
        // Such an entry does not start transactions in the cluster, which would give backups more work.
        boolean plain = records.size() == 1 && !InternalKeys.includes(first.getKey());
        Effect.Refused.Cause why = replica.share.propose(
                plain
                        ? RaftEntry.of(term, first.getKey(), first.getValue())
                        : RaftEntry.ofTransaction(term, records, clock, urgent),
                whenKnown,
                proposal);
        return why == null ? null : LeaderExecutor.toRefusal(why);
    }

    public boolean acceptsMarkers() {
        return context.space().get() != LogSpace.EXHAUSTED && !isStalled() && replica.writeObstacle(null) == null;
    }

    /** Proposes the promise that no later entry has a version up to this timestamp in this partition, or up to a {@link #hold}. */
    public void proposeMarker(long upTo) {
        long closed = Math.min(upTo, replica.oldestHold());
        replica.stateMachine().advanceClockPast(closed);
        replica.share.propose(
                RaftEntry.marker(term, closed, replica.share.layout.name.shared() ? partition : 0),
                Map.of(),
                new Proposal() {});
    }
}
