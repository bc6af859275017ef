package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.raft.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a partition's Raft group. It passes events to the Raft core one at a time and executes all effects of
 * a step before the next. Confined to the partition's loop.
 */
final class RaftReplica implements FastReadIndex.Reader, EntryApplier.Host {
    /** How long a key listing waits for pending entries to be stored. */
    private static final long STORE_WAIT_NANOS = 1_000_000_000;

    private static final long POLL_NANOS = 2_000_000;

    private static final int MIN_ENTRIES_PER_COMPACTION = 8;

    private final RaftContext context;
    private final int partition;
    private final RaftStateMachine stateMachine;
    private final Raft core;
    private final RaftEntryCache entries;
    private final GroupLogWriter logWriter;
    private final EntryApplier applier;
    private final RaftSender sender;
    private final EvictedEntries evicted;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean closed;
    private final Successors successors;
    private final ElectionWaiters electionWaiters;

    private @Nullable String leader;
    private Runnable leaderListener = () -> {};
    private RaftMembers members;

    /** The last index that was offered to the core for compaction. */
    private long compactionIndex;

    private final Proposals proposals;
    private Effect.Refused.@Nullable Cause refused;
    private final PendingReads reads = new PendingReads();
    private final StateTransferTracker stateTransfer;
    private long generation;
    private final boolean openedDamaged;
    /**
     * After winning an election while incomplete, the leader serves only once the entries up to this index are stored.
     * Otherwise 0.
     */
    private long servesFrom;
    /** Caches, for one tick, that enough replicas have space for values. */
    private boolean acceptsValues;
    /** This replica declined entries for lack of space since the last maintenance. */
    private boolean declined;

    private boolean caughtUp;
    private final GroupPulse pulse;
    private final ElectionTimeout electionTimeout;

    RaftReplica(
            RaftContext context,
            int partition,
            RaftStateMachine stateMachine,
            RaftMembers members,
            PersistedGroup persisted) {
        this.context = context;
        this.proposals = new Proposals(context.loop());
        this.successors = new Successors(context);
        this.electionWaiters = new ElectionWaiters(context.loop(), context.clock());
        this.pulse = new GroupPulse(context.settings());
        this.electionTimeout = new ElectionTimeout(context);
        this.partition = partition;
        this.stateMachine = stateMachine;
        this.generation = stateMachine.generation();
        this.openedDamaged = stateMachine.damaged();

        this.members = members;
        this.logWriter = new GroupLogWriter(context.log(), partition, persisted.state());
        this.entries = new RaftEntryCache(persisted.stored().start().index() + 1, context.memory());
        for (RaftEntry entry : persisted.entries()) {
            entries.add(entry);
            if (entry.isRelease() && entry.index <= persisted.released()) {
                entries.markStored(entry);
            }
        }
        this.evicted = new EvictedEntries(context.loader(), partition, entries, this::run);
        this.sender = new RaftSender(context, partition, entries, evicted);
        this.applier =
                new EntryApplier(this, context.loop(), stateMachine, persisted, entries, evicted, proposals, reads);
        stateMachine.attach(entries.unstored(applier::appliedIndex));
        this.core =
                new Raft(context.storeId(), context.settings().raft(), context.random(), members, persisted.stored());
        this.stateTransfer = new StateTransferTracker(context, partition, core::transferTarget);
    }

    // --- task serialization

    /** Runs the task now, or after the current task if called from one. */
    @Override
    public void run(Runnable task) {
        if (busy) {
            tasks.add(task);
            return;
        }
        busy = true;
        for (Runnable next = task; next != null; next = tasks.poll()) {
            if (!closed) {
                next.run();
            }
        }
        busy = false;
    }

    private void step(Event event) {
        step(event, 0, List.of());
    }

    /** @param first the index of the first entry in {@code arriving} */
    private void step(Event event, long first, List<RaftEntry> newEntries) {
        boolean wasComplete = core.isComplete();
        List<Effect> effects = core.step(event);
        if (!wasComplete && context.storeId().equals(core.leader())) {
            servesFrom = core.last().index();
        }
        context.followed().publish(partition, core.followed());
        context.followed()
                .publishTerm(
                        partition,
                        core.isComplete() ? core.term() : null,
                        context.storeId().equals(core.leader()));
        for (Effect effect : effects) {
            execute(effect, first, newEntries);
        }
    }

    private void execute(Effect effect, long first, List<RaftEntry> newEntries) {
        switch (effect) {
            case Effect.Persist persist -> persist(persist, first, newEntries);
            case Effect.Send(String to, Message message) -> send(to, message);
            case Effect.Commit(long upTo) -> applier.commit(upTo);
            case Effect.Readable(long index, List<Long> readable) ->
                readable.forEach(token -> reads.readable(token, index, applier.appliedIndex()));
            case Effect.ReadsFailed(List<Long> lost) -> lost.forEach(reads::lost);
            case Effect.Refused(Effect.Refused.Cause why) -> refused = why;
            case Effect.StartStateTransfer(String from, LogPosition _) -> stateTransfer.start(from);
            case Effect.LeaderChanged(String peer, Term term) -> {
                leader = peer;
                context.events().leaderChanged(partition, peer, term);
                leaderListener.run();
                if (peer != null) {
                    electionWaiters.release();
                }
            }
        }
    }

    /** <b>Must</b>: a heartbeat is not batched while appends are in flight. It could overtake them and be rejected. */
    private void send(String to, Message message) {
        boolean batched = context.heartbeats().isOpen()
                && (message instanceof Message.Appended
                        || (message instanceof Message.Append append
                                && append.entries().isEmpty()
                                && core.isUpToDate(to)));
        if (batched) {
            context.heartbeats().add(to, partition, message);
        } else {
            sender.send(to, message);
        }
    }

    // --- events

    void tick(Event.Tick tick) {
        checkLeaderLink();
        run(() -> step(tick));
        acceptsValues = false;
        long applied = applier.appliedIndex();
        pulse.tick(leader != null, applied, isLeader() && (applied < entries.last() || !canCommit()));
        if (isLeader()) {
            context.events().lagMeasured(partition, core.lag());
        }
    }

    /** See {@link ElectionTimeout}. */
    void adaptElectionTimeout(boolean anyPeerIsSlow) {
        if (electionTimeout.adapt(members, anyPeerIsSlow)) {
            int factor = electionTimeout.factor();
            run(() -> step(new Event.Congestion(factor)));
        }
    }

    /** Called about once a second. */
    void maintain() {
        wakeDormantReplicas();
        run(() -> {
            proposals.dropAbandoned();
            reads.dropAbandoned();
            discardStoredEntries();
        });
        String from = leader;
        if (declined && from != null) {
            context.stateTransfers().start(partition, from); // repair fetches the deletes that free space on this node
        }
        declined = false;
    }

    /**
     * Lets compaction reclaim the stored entries, without waiting for the next maintenance.
     *
     * <p><b>Must</b>: none is retained for a lagging replica, which may itself wait for space that it holds for this one.
     */
    void releaseLogSpace() {
        storeNow();
        run(() -> {
            compact(Event.LeftBehind.ANY);
            discardStoredEntries();
        });
    }

    private void discardStoredEntries() {
        if (entries.bytes() > context.settings().minRetainedBytes()) {
            compact(context.settings().leftBehindAt(entries.bytes()));
        }
        if (logWriter.compactedBytes() > context.settings().minRetainedBytes()) {
            writeState(() -> {});
        }
    }

    /** Writes the records of committed entries without waiting for the next batch. */
    void storeNow() {
        applier.flush();
    }

    /**
     * Frees memory: compacts stored entries, leaving the given members behind, and evicts payloads that are not needed
     * now.
     */
    void shrink(Event.LeftBehind leftBehind) {
        if (entries.bytes() == 0) {
            return;
        }
        run(() -> {
            proposals.dropAbandoned();
            compact(leftBehind);
            long applied = applier.appliedIndex();
            long durable = core.durableIndex();
            entries.evict(entry -> entry.isStored()
                    || (entry.index > applied && entry.index <= durable && !proposals.isWaiting(entry.index)));
        });
    }

    /** @param stores the stores whose disks are full */
    void disksFull(Set<String> stores) {
        run(() -> step(new Event.DisksFull(stores)));
    }

    void warmingUp(Event.WarmingUp event) {
        run(() -> step(event));
    }

    private void checkLeaderLink() {
        String followed = leader;
        if (followed != null && !context.peers().isLinked(followed)) {
            linkLost(followed);
        }
    }

    /** Messages to and from the peer may have been lost. */
    void linkLost(String peer) {
        run(() -> step(new Event.LinkLost(peer)));
    }

    /**
     * A learner has no vote in a forced recovery, so it may hold committed entries that the new leader lacks. It must
     * restart empty.
     */
    boolean isLearnerBefore(long recoveryEpoch) {
        return members.recoveryEpoch() < recoveryEpoch && members.learners().contains(context.storeId());
    }

    void changeMembership(RaftMembers next) {
        if (!next.equals(members)) {
            members = next;
            run(() -> step(new Event.MembershipChanged(next)));
        }
    }

    /**
     * A client needs a leader and none is known. Only the first reachable voter in ring order campaigns, to avoid a
     * split vote. Voters that warm up come last.
     */
    void requestElection() {
        String first = members.sets().getLast().voters().stream()
                .filter(voter -> context.peers().isLinked(voter))
                .min(Comparator.comparing(context.peers()::isWarmingUp))
                .orElse(context.storeId());
        if (leader == null && first.equals(context.storeId())) {
            run(() -> step(new Event.Campaign()));
        }
    }

    /** Returns true if this replica has just started to campaign, and will run the retry when that ends or takes too long. */
    boolean awaitElection(long deadlineNanos, Runnable retry) {
        return core.isCandidate() && !pulse.hasFailedElection() && electionWaiters.tryAdd(deadlineNanos, retry);
    }

    void receive(String from, ByteString message) throws MalformedMessageException {
        List<RaftEntry> newEntries = new ArrayList<>(1);
        Message decoded = RaftCodec.decode(message, (after, sent) -> entries.decodeAll(after, sent, newEntries));
        if (decoded instanceof Message.Append append) {
            Message accepted = trimToCapacity(append, newEntries);
            run(() -> {
                step(new Event.Received(from, accepted), append.previous().index() + 1, newEntries);
                caughtUp |= append.commit() > 0 && core.commitIndex() >= append.commit();
            });
        } else if (decoded != null) {
            if (decoded instanceof Message.PreVote) {
                checkLeaderLink(); // the sender may have noticed the leader's failure first
            }
            run(() -> step(new Event.Received(from, decoded)));
        }
    }

    /** The append up to the first new value for which this replica has no memory or disk space. The leader sends the rest again. */
    private Message.Append trimToCapacity(Message.Append append, List<RaftEntry> newEntries) {
        boolean noMemory = context.memory().isExhausted();
        LogSpace space = context.space().get();
        if (!noMemory && space == LogSpace.AVAILABLE) {
            return append;
        }
        for (int i = 0; i < newEntries.size(); i++) {
            long index = append.previous().index() + 1 + i;
            RaftEntry entry = newEntries.get(i);
            if (entry.isDeclinable
                    && index > entries.last()
                    && (noMemory
                            || (space == LogSpace.EXHAUSTED && !isNeededToCommit(index, append))
                            || !tryJoinPromotion(entry))) {
                declined |= !noMemory;
                return append.truncated(i);
            }
        }
        return append;
    }

    /** A full disk still accepts a value that cannot commit without this replica, because it would block later deletes. */
    private boolean isNeededToCommit(long index, Message.Append append) {
        return index > append.commit() && !members.canCommit(this::hasSpace);
    }

    /** The first entry of a key may wait for this replica's budget, because the fenced replicas can commit it. A single leader fences none. */
    private boolean tryJoinPromotion(RaftEntry entry) {
        Key key = entry.records.getFirst().key;
        return entries.newest(key) != null
                || context.promotions().tryFollow(stateMachine, key)
                || stateMachine.isWrittenByLeader()
                || !members.canCommit(member ->
                        !member.equals(context.storeId()) && context.peers().isUp(member));
    }

    // --- persistence

    private void persist(Effect.Persist persist, long first, List<RaftEntry> newEntries) {
        if (persist.start().index() > entries.last()
                || (persist.truncateFrom() > 0
                        && persist.truncateFrom() <= persist.start().index())) {
            entries.restart(persist.start().index());
            proposals.forget(persist.start().index());
            applier.restart(persist.start());
        } else if (persist.truncateFrom() > 0) {
            entries.truncate(persist.truncateFrom());
        }
        List<RaftEntry> appended = new ArrayList<>(persist.entries().size());
        for (int i = 0; i < persist.entries().size(); i++) {
            long at = persist.first() + i - first;
            RaftEntry entry = at >= 0 && at < newEntries.size()
                    ? newEntries.get((int) at)
                    : RaftEntry.noOp(persist.entries().get(i).term());
            entries.add(entry);
            appended.add(entry);
            if (entry.isTyped) {
                context.support().markTypesStored();
            }
            if (entry.isOfTransaction) {
                context.support().markTransactionsStarted();
            }
        }
        logWriter.append(persist, appended, () -> run(() -> step(new Event.Persisted(persist.number()))));
    }

    private void writeState(Runnable durable) {
        logWriter.writeState(core.start(), entries.last(), () -> run(durable));
    }

    @Override
    public void writeReleased(long index, Runnable durable) {
        logWriter.raiseReleased(index);
        writeState(durable);
    }

    // --- compaction

    @Override
    public void entryStored() {
        int few = context.settings().minRetainedBytes();
        boolean worthAStep =
                applier.storedIndex() >= compactionIndex + MIN_ENTRIES_PER_COMPACTION || entries.bytes() > 4L * few;
        if (entries.bytes() > few && worthAStep) {
            compact(context.settings().leftBehindAt(entries.bytes()));
        }
    }

    /** Compacts stored entries, leaving at most the given members behind. */
    private void compact(Event.LeftBehind leftBehind) {
        long before = entries.bytes();
        compactionIndex = applier.storedIndex();
        step(new Event.Compact(compactionIndex, leftBehind));
        entries.compact(core.start().index());
        logWriter.addCompactedBytes(before - entries.bytes());
    }

    /** A repair session copied all records that the peer held when it had stored the entries up to this index. */
    void onRepairCompleted(long peerApplied) {
        LogPosition reached = stateTransfer.reached(peerApplied, () -> leader);
        if (reached != null) {
            run(() -> step(new Event.StateTransferred(reached)));
        }
    }

    // --- client operations

    /** @param listener runs when the leader or the term changes, and when the replica closes */
    void onLeaderChange(Runnable listener) {
        leaderListener = listener;
    }

    boolean isLeader() {
        return context.storeId().equals(leader);
    }

    @Nullable String leader() {
        return leader;
    }

    Term term() {
        return core.term();
    }

    /** The last index whose record is durable in the replica. Also starts writing the pending records. */
    long storedUpTo() {
        applier.flush();
        return applier.storedIndex();
    }

    long lastIndex() {
        return core.last().index();
    }

    RaftStateMachine stateMachine() {
        return stateMachine;
    }

    /** The key's latest record in the log, committed or not; null if the stored record is current. */
    @Nullable LoggedRecord newest(Key key) {
        return entries.newest(key);
    }

    /** Like {@link #newest}, but only among committed entries. */
    @Nullable LoggedRecord newestCommitted(Key key) {
        return entries.newest(key, applier.appliedIndex());
    }

    /** Proposes the record. Returns null, or the reason for a refusal. Call only from a task of {@link #run}. */
    Effect.Refused.@Nullable Cause propose(Key key, KeyRecord record, Proposal proposal) {
        return propose(RaftEntry.of(core.term(), key, record), proposal);
    }

    /** As {@link #propose(Key, KeyRecord, Proposal)}, for an entry of the current term. */
    Effect.Refused.@Nullable Cause propose(RaftEntry entry, Proposal proposal) {
        long index = core.last().index() + 1;
        refused = null;
        proposals.add(index, entry, proposal);
        step(new Event.Propose(List.of(entry.entry.bytes())), index, List.of(entry));
        Effect.Refused.Cause why = refused;
        if (why != null) {
            proposals.withdraw(index);
        }
        return why;
    }

    /** Starts ReadIndex for one read. Call only from a task of {@link #run}. */
    void read(PendingRead read) {
        Set<String> confirmers = core.confirmers();
        if (confirmers == null) {
            step(new Event.Read(reads.add(read)));
        } else {
            new FastReadIndex(this, core, read, confirmers.size())
                    .start(context.confirmations(), partition, confirmers);
        }
    }

    @Override
    public void mayRead(PendingRead read, long index) {
        run(() -> reads.await(index, applier.appliedIndex(), read::ready));
    }

    @Override
    public void fallBackToCore(PendingRead read, String silent) {
        run(() -> {
            step(new Event.ConfirmFailed(silent));
            step(new Event.Read(reads.add(read)));
        });
    }

    /**
     * Runs the task once the index is committed under any leader, unless it is abandoned first. Call only from a task
     * of {@link #run}.
     */
    void whenCommitted(long index, BooleanSupplier abandoned, Runnable then) {
        reads.await(index, applier.appliedIndex(), abandoned, then);
    }

    /** Reports true when all entries now in the log are stored or truncated, or false after a timeout. */
    void whenStored(Consumer<Boolean> then) {
        whenStored(core.last().index(), context.clock().nanos() + STORE_WAIT_NANOS, then);
    }

    /** As {@link #whenStored(Consumer)}, but does not wait for entries that are not committed yet. */
    void whenAppliedAreStored(Consumer<Boolean> then) {
        whenStored(applier.appliedIndex(), context.clock().nanos() + STORE_WAIT_NANOS, then);
    }

    private void whenStored(long upTo, long until, Consumer<Boolean> then) {
        applier.flush();
        if (applier.storedIndex() >= Math.min(upTo, core.last().index())) {
            then.accept(true);
        } else if (closed || context.clock().nanos() >= until) {
            then.accept(false);
        } else {
            context.loop().schedule(POLL_NANOS, () -> whenStored(upTo, until, then));
        }
    }

    /** Why this leader cannot commit the value, or a delete, now; null if it can. */
    @Nullable LeaderRefusal writeObstacle(byte @Nullable [] value) {
        return writeObstacle(value != null, value == null ? 0 : value.length);
    }

    /** As {@link #writeObstacle(byte[])}, for values of this total size. */
    @Nullable LeaderRefusal writeObstacle(boolean storesValues, long bytes) {
        acceptsValues = acceptsValues || members.canCommit(this::hasSpace);
        if (!acceptsValues && !canCommit()) {
            return commitRefusal();
        }
        if (!storesValues) {
            return context.memory().isExhausted() ? LeaderRefusal.OVERLOADED : null;
        }
        if (!acceptsValues || context.space().get() != LogSpace.AVAILABLE) {
            return LeaderRefusal.DISK_FULL;
        }
        return context.memory().admitsValue(bytes) ? null : LeaderRefusal.OVERLOADED;
    }

    /** Whether enough replicas have space to commit values, even if this one is not among them. */
    boolean mayFindSpace() {
        return acceptsValues || members.canCommit(this::hasSpace);
    }

    /** Why this leader cannot serve a read now; null if it can. Reads need one committed entry of its term. */
    @Nullable LeaderRefusal readObstacle() {
        return core.servesReads() || (canCommit() && !isStalled()) ? null : commitRefusal();
    }

    /** A leader that reaches too few replicas to stay in office may be replaced in a moment. */
    private LeaderRefusal commitRefusal() {
        return members.canConfirm(context.peers()::isUp)
                ? LeaderRefusal.TOO_FEW_REPLICAS
                : LeaderRefusal.NOT_THE_LEADER;
    }

    private boolean canCommit() {
        return members.canCommit(context.peers()::isUp);
    }

    private boolean hasSpace(String member) {
        return context.peers().isUp(member) && !context.peers().isDiskFull(member);
    }

    /** A leader that was incomplete may have records that are ahead of its log, or still under repair. */
    boolean isRecovering() {
        if (servesFrom > 0 && storedUpTo() >= servesFrom && !stateMachine.suspect()) {
            servesFrom = 0;
        }
        return servesFrom > 0;
    }

    /** An election has failed, and too few voters are reachable for another. One behind a relay may be leading. */
    boolean lacksVoters() {
        return pulse.hasFailedElection() && !members.canElect(context.peers()::isUpOrRelayed);
    }

    /** Whether this replica leads, or has reached a leader's commit index since it was opened. */
    boolean hasCaughtUp() {
        return caughtUp || isLeader();
    }

    boolean isLeaderless() {
        return pulse.isLeaderless();
    }

    /** Whether this replica leads but has been unable to commit for several seconds. */
    boolean isStalled() {
        return pulse.isStalled();
    }

    /** Transfers leadership to another replica before a shutdown. */
    void transferLeadership() {
        if (isLeader()) {
            successors.next(members).ifPresent(next -> run(() -> step(new Event.TransferLeadership(next))));
        }
    }

    /** Whether shutdown should wait: a proposal is undecided, or this replica leads although another could. */
    boolean isBusy() {
        return !proposals.isEmpty() || (isLeader() && successors.hasAny(members));
    }

    /** False from a data loss until a leader has restored this replica. */
    boolean isComplete() {
        return core.isComplete();
    }

    /**
     * An incomplete replica cannot campaign, and only a leader can restore it. The group may be dormant on the other
     * replicas if it never had an entry; any message starts it there and triggers an election.
     */
    private void wakeDormantReplicas() {
        if (!isComplete() && leader == null) {
            members.all().stream()
                    .filter(member -> !member.equals(context.storeId()))
                    .forEach(member -> sender.send(member, new Message.StaleTerm(core.term())));
        }
    }

    /** Whether data was lost since the group was opened, in which case it must be reopened. */
    boolean hasLostData() {
        boolean damaged = stateMachine.damaged();
        boolean nothingToLose = !isComplete() && core.last().index() == 0;
        if (damaged ? openedDamaged && nothingToLose : stateMachine.suspect()) {
            // The loss is already accounted for, or it concerns only unsynced writes.
            generation = stateMachine.generation();
        }
        return evicted.isUnreadable() || stateMachine.generation() != generation || (damaged && !openedDamaged);
    }

    /**
     * Whether the log has entries, but none that was committed under this ring epoch is stored yet.
     *
     * <p><b>Must</b>: also true while the replica is incomplete, because an empty log does not prove that there were no
     * entries.
     */
    boolean lacksEntriesBefore(long changedEpoch) {
        applier.flush();
        return !isComplete() || (core.last().index() > 0 && !applier.hasStoredEntryOf(changedEpoch));
    }

    /**
     * Closes the replica because this store left the group or must reopen it. Pending proposals end with an unknown
     * outcome.
     */
    void close() {
        closed = true;
        leader = null;
        leaderListener.run();
        context.followed().publish(partition, null);
        context.followed().publishTerm(partition, null, false);
        stateMachine.attach(RaftStateMachine.UnstoredEntries.NONE);
        proposals.forget(Long.MAX_VALUE);
        evicted.close();
        entries.restart(applier.appliedIndex());
    }
}
