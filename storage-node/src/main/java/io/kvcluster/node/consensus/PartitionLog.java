package io.kvcluster.node.consensus;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One partition's view of its Raft log. Confined to the partition's loop. */
final class PartitionLog implements RaftStateMachine.UnstoredEntries {
    final LogShare share;
    final int partition;
    final LeaderExecutor operations;

    private final RaftContext context;
    private final RaftStateMachine stateMachine;

    /** The timestamps of the locks that transactions of other loops hold in memory. */
    private final Multiset<Long> holds = TreeMultiset.create();

    /** The replica has skipped entries, and has not copied their records yet. */
    private boolean restoring;

    /** After winning an election while incomplete, the leader serves only once the entries up to this index are stored. Otherwise 0. */
    private long servesFrom;

    PartitionLog(RaftContext context, LogShare share, int partition, boolean restoring) {
        this.context = context;
        this.share = share;
        this.partition = partition;
        this.restoring = restoring;
        this.stateMachine = context.stateMachines().apply(partition);
        this.operations = new LeaderExecutor(context, this, partition, context.rings(), context.policies());
    }

    RaftStateMachine stateMachine() {
        return stateMachine;
    }

    // --- events of the share

    void onLeaderChanged(long recoveringUpTo) {
        servesFrom = Math.max(servesFrom, recoveringUpTo);
        context.events().leaderChanged(partition, share.leader(), share.term());
        operations.changeTerm();
    }

    /** @param lacksRecords their records have yet to be copied */
    void onEntriesSkipped(boolean lacksRecords) {
        restoring = lacksRecords;
        stateMachine.onEntriesSkipped();
    }

    /** <b>Must</b>: a replica with a gap reports no closed time, because it lacks earlier writes. */
    void onClosed(long hlc) {
        if (!restoring) {
            stateMachine.onClosed(hlc);
        }
    }

    // --- the state

    /** See {@link TaskQueue#run}. */
    void run(Runnable task) {
        share.run(task);
    }

    boolean isLeader() {
        return share.isLeader();
    }

    Term term() {
        return share.term();
    }

    boolean isRestoring() {
        return restoring;
    }

    /** Whether the records and the log together have every write that this replica has acknowledged. */
    boolean isWhole() {
        return share.isComplete() && !restoring;
    }

    /**
     * <b>Must</b>: a leader serves nothing while this is true. It lacks skipped records; or it was incomplete, and may have
     * records that are ahead of its log, or still under repair.
     */
    boolean isRecovering() {
        if (servesFrom > 0 && share.storedUpTo() >= servesFrom && !stateMachine.suspect()) {
            servesFrom = 0;
        }
        return servesFrom > 0 || restoring;
    }

    /** The key's latest record in the log, committed or not; null if the stored record is current. */
    @Nullable LoggedRecord newest(Key key) {
        return share.entries.newest(partition, key);
    }

    /** Like {@link #newest}, but only among committed entries. */
    @Nullable LoggedRecord newestCommitted(Key key) {
        return share.entries.newest(partition, key, share.appliedIndex());
    }

    /** The index of the last entry with a record of this partition that is not stored yet; 0 for none. */
    long lastUnstoredIndex() {
        long[] last = {0};
        share.entries.forEachUnstored(
                partition, each -> last[0] = Math.max(last[0], Math.min(each.entry.index, share.entries.last())));
        return last[0];
    }

    /** Why this leader cannot commit the value, or a delete, now; null if it can. */
    @Nullable LeaderRefusal writeObstacle(byte @Nullable [] value) {
        return share.admission.writeObstacle(value != null, value == null ? 0 : value.length);
    }

    /** See {@link LogShare#propose}. */
    Effect.Refused.@Nullable Cause propose(Key key, KeyRecord record, Proposal proposal) {
        return share.propose(RaftEntry.of(term(), key, record), Map.of(), proposal);
    }

    /** See {@link TermLog#hold}. */
    void hold(long hlc) {
        holds.add(hlc);
    }

    void unhold(long hlc) {
        holds.remove(hlc);
    }

    // --- for the partition's replica

    @Override
    public long oldestHold() {
        return holds.isEmpty() ? Long.MAX_VALUE : holds.iterator().next();
    }

    @Override
    public boolean has(Key key) {
        return newest(key) != null;
    }

    @Override
    public @Nullable RecordView committed(Key key) {
        LoggedRecord logged = newestCommitted(key);
        return logged == null || logged.record == null ? null : new RecordView(logged.record.meta(), logged.encoded());
    }

    @Override
    public void forEach(BiConsumer<Key, RecordMeta> record) {
        share.entries.forEachUnstored(partition, each -> record.accept(each.key, Objects.requireNonNull(each.meta())));
    }

    @Override
    public void forEachUnapplied(BiConsumer<Key, RecordMeta> record) {
        List<LoggedRecord> unapplied = new ArrayList<>();
        share.entries.forEachUnstored(partition, each -> {
            if (each.entry.index > share.appliedIndex()) {
                unapplied.add(each);
            }
        });
        unapplied.reversed().forEach(each -> record.accept(each.key, Objects.requireNonNull(each.meta())));
    }
}
