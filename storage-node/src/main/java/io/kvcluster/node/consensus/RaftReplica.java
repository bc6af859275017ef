package io.kvcluster.node.consensus;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.proto.raft.GroupGap;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.PersistentState;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a Raft log. It passes events to the Raft core one at a time, executes all effects of a step before the next,
 * and keeps the {@link LogShare}s of its partitions informed. Confined to the loop of the log's head, except where noted.
 */
final class RaftReplica {
    private static final int MIN_ENTRIES_PER_COMPACTION = 8;

    final TaskQueue tasks;
    final LogLayout layout;

    private final RaftContext context;

    /** That of the head. Damage affects all partitions of a store at once, so it stands for the others. */
    private final RaftStateMachine stateMachine;

    private final Raft core;
    private final RetainedEntries entries;
    private final GroupLogWriter logWriter;
    private final RaftSender sender;
    private final EvictedEntries evicted;
    private final ReadBatches reads;
    private final FollowerCapacity capacity;
    private final StateTransferTracker stateTransfer;
    private final Successors successors;
    private final GroupPulse pulse;
    private final ElectionTimeout electionTimeout;
    private final LongConsumer handedOver;

    /** Empty once the partitions have been handed over. */
    private volatile List<LogShare> shares;

    /** By share: the last index whose records it has stored. */
    private final long[] storedByShare;

    /** Proposals of the current term. They wait for the end of the loop's iteration, or for the core to accept them. */
    private List<Appended> queued = new ArrayList<>();

    private boolean flushScheduled;

    private @Nullable String leader;
    private Term term;

    /** The last index that is committed, and durable on this replica. */
    private long committed;

    /** The last index that was offered to the core for compaction. */
    private long compactionIndex;

    /** The epoch of the logs to which the partitions are being handed over; 0 if they stay. */
    private long successorEpoch;

    private boolean writingClosed;
    private long generation;
    private final boolean openedDamaged;
    private boolean caughtUp;

    // These are hints for the shares. They decide only whether a request is worth a try.
    private volatile RaftMembers members;
    private volatile Effect.Refused.@Nullable Cause refusal = Effect.Refused.Cause.NOT_THE_LEADER;
    private volatile boolean servesReads;
    private volatile boolean campaigning;
    private volatile boolean failedElection;
    private volatile boolean stalled;
    private volatile boolean current;

    /** An entry for the log, with its parts by share. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Appended(RaftEntry entry, EntryPart[] parts) {}

    /**
     * @param contexts by loop
     * @param handedOver receives the epoch of the next logs, once the replica has durably stored all writes of a log that its partitions leave
     */
    RaftReplica(
            List<RaftContext> contexts,
            LogLayout layout,
            RaftMembers members,
            PersistedGroup persisted,
            LongConsumer handedOver) {
        this.context = contexts.get(layout.loops.getLast());
        this.layout = layout;
        this.members = members;
        this.handedOver = handedOver;
        this.tasks = new TaskQueue(context.loop());
        this.successors = new Successors(context);
        this.pulse = new GroupPulse(context.settings());
        this.electionTimeout = new ElectionTimeout(context);
        this.capacity = new FollowerCapacity(context, layout);
        this.stateTransfer = new StateTransferTracker(context, layout);
        this.stateMachine = context.stateMachines().apply(layout.name.head());
        this.generation = stateMachine.generation();
        this.openedDamaged = stateMachine.damaged();
        this.term = persisted.stored().term();
        this.committed = persisted.stored().start().index();
        this.logWriter = new GroupLogWriter(context.log(), layout.number(), persisted.state());
        this.entries = new RetainedEntries(committed + 1, context.memory());
        this.evicted = new EvictedEntries(context.loader(), layout.number(), entries, tasks::run);
        this.sender = new RaftSender(context, layout.name, entries, evicted);
        this.core =
                new Raft(context.storeId(), context.settings().raft(), context.random(), members, persisted.stored());
        this.reads = new ReadBatches(context, layout.name.head(), core, tasks, this::step);
        this.storedByShare = new long[layout.loops.size()];
        Arrays.fill(storedByShare, committed);
        this.shares = IntStream.range(0, persisted.state().getClosed() ? 0 : layout.loops.size())
                .mapToObj(share -> new LogShare(contexts.get(layout.loops.get(share)), this, layout, share, persisted))
                .toList();
    }

    /**
     * Call once, with the state that was passed to the constructor.
     *
     * @param closingFor see {@link #changeMembership}
     */
    void open(PersistedGroup persisted, long closingFor) {
        tasks.run(() -> {
            successorEpoch = closingFor;
            List<Appended> kept = persisted.entries().stream().map(this::split).toList();
            kept.forEach(each -> entries.add(each.entry()));
            PersistedGroup marks = new PersistedGroup(PersistentState.EMPTY, persisted.state(), List.of());
            for (int i = 0; i < shares.size(); i++) {
                LogShare share = shares.get(i);
                List<EntryPart> parts = partsOf(kept, i);
                share.tasks.submit(() -> share.open(parts, marks::released));
            }
            if (persisted.state().hasGap()) {
                stateTransfer.openGap(persisted.state().getGap());
                step(new Event.Restoring(true));
            }
            if (shares.isEmpty()) {
                handedOver.accept(successorEpoch);
            }
        });
    }

    private Appended split(RaftEntry entry) {
        return new Appended(entry, entry.split(layout));
    }

    private static List<EntryPart> partsOf(List<Appended> appended, int share) {
        List<EntryPart> parts = new ArrayList<>(appended.size());
        appended.forEach(each -> parts.add(each.parts()[share]));
        return parts;
    }

    /** <b>Must</b>: the share of this loop is the last. It runs at once, and may respond to a client who then asks another loop. */
    private void toShares(Consumer<LogShare> message) {
        for (LogShare share : shares) {
            share.tasks.submit(() -> message.accept(share));
        }
    }

    /** Null once the partitions have been handed over. Thread-safe. */
    @Nullable LogShare shareOf(int partition) {
        List<LogShare> all = shares;
        return all.isEmpty() ? null : all.get(layout.shareOf(partition));
    }

    // --- steps

    private void step(Event event) {
        step(event, 0, List.of());
    }

    /** @param arriving supplies the entries from index {@code first} on */
    private void step(Event event, long first, List<Appended> arriving) {
        boolean wasComplete = core.isComplete();
        List<Effect> effects = core.step(event);
        publish();
        if (!Objects.equals(core.leader(), leader) || !core.term().equals(term)) {
            changeLeader(wasComplete);
        }
        for (Effect effect : effects) {
            execute(effect, first, arriving);
        }
        if (wasComplete != core.isComplete()) {
            toShares(share -> share.setComplete(true));
            closeIfHandedOver();
        }
        if (!queued.isEmpty() && refusal == null) {
            scheduleFlush();
        }
    }

    private void publish() {
        if (successorEpoch == 0) {
            context.followed().publish(layout.name.head(), core.followed());
            context.followed()
                    .publishTerm(
                            layout,
                            core.isComplete() ? core.term() : null,
                            context.storeId().equals(core.leader()));
        }
        if (refusal != core.refusal() || servesReads != core.servesReads() || campaigning != core.isCandidate()) {
            refusal = core.refusal();
            servesReads = core.servesReads();
            campaigning = core.isCandidate();
        }
    }

    private void changeLeader(boolean wasComplete) {
        leader = core.leader();
        term = core.term();
        takeQueued();
        boolean closing = successorEpoch != 0;
        String serving = closing ? null : leader;
        Term next = term;
        long servesFrom = !wasComplete && isLeader() ? core.last().index() : 0;
        toShares(share -> share.changeLeader(serving, next, servesFrom, closing));
        reads.failQueued();
        if (isLeader()) {
            context.events().electionWon();
        }
    }

    private void execute(Effect effect, long first, List<Appended> arriving) {
        switch (effect) {
            case Effect.Persist persist -> persist(persist, first, arriving);
            case Effect.Send(String to, Message message) -> send(to, message);
            case Effect.Commit(long upTo) -> {
                committed = upTo;
                toShares(share -> share.commit(upTo));
            }
            case Effect.Readable(long index, List<Long> readable) ->
                readable.forEach(token -> reads.mayRead(token, index));
            case Effect.ReadsFailed(List<Long> lost) -> lost.forEach(reads::fail);
            case Effect.StartStateTransfer(String from, LogPosition upTo, boolean maySkip) ->
                tasks.run(() -> startStateTransfer(from, upTo, maySkip));
            case Effect.LeaderChanged _ -> {} // The shares have learned of it before the other effects.
            case Effect.Refused refused ->
                throw new IllegalStateException("the core has refused a proposal that it admitted: " + refused);
        }
    }

    /** <b>Must</b>: a heartbeat is not batched while appends are in flight. It could overtake them and be rejected. */
    private void send(String to, Message message) {
        boolean batched = context.heartbeats().isOpen()
                && !layout.name.shared()
                && (message instanceof Message.Appended
                        || (message instanceof Message.Append append
                                && append.entries().isEmpty()
                                && core.isUpToDate(to)));
        if (batched) {
            context.heartbeats().add(to, layout.name.head(), message);
        } else {
            sender.send(to, message);
        }
    }

    // --- events

    void tick(Event.Tick tick) {
        checkLeaderLink();
        submit(tick);
        pulse.tick(
                leader != null,
                committed,
                isLeader() && (committed < entries.last() || !members.canCommit(context.peers()::isUp)));
        failedElection = pulse.hasFailedElection();
        stalled = pulse.isStalled();
        current = (caughtUp || isLeader()) && !stateTransfer.hasGap();
        if (isLeader() && successorEpoch == 0) {
            context.events().lagMeasured(layout.partitions, core.lag());
        }
    }

    void submit(Event event) {
        tasks.run(() -> step(event));
    }

    /** See {@link ElectionTimeout}. */
    void adaptElectionTimeout(boolean anyPeerIsSlow) {
        if (electionTimeout.adapt(members, anyPeerIsSlow)) {
            submit(new Event.Congestion(electionTimeout.factor()));
        }
    }

    /** Called about once a second. */
    void maintain() {
        wakeDormantReplicas();
        capacity.maintain(leader);
        // The leader of a closing log may have lost data, and then offers only the empty state of the next log.
        stateTransfer.askNextMember(members, successorEpoch == 0 ? 0 : wantedIndex());
        tasks.run(() -> {
            discardStoredEntries();
            closeGap();
        });
    }

    private void checkLeaderLink() {
        String followed = leader;
        if (followed != null && !context.peers().isLinked(followed)) {
            submit(new Event.LinkLost(followed));
        }
    }

    /**
     * A learner has no vote in a forced recovery, so it may hold committed entries that the new leader lacks. It must
     * restart empty.
     */
    boolean isLearnerBefore(long recoveryEpoch) {
        return members.recoveryEpoch() < recoveryEpoch && members.learners().contains(context.storeId());
    }

    /** @param closingFor the epoch of the logs to which the ring hands the partitions over; 0 if they stay */
    void changeMembership(RaftMembers next, long closingFor) {
        if (next.equals(members)) {
            return;
        }
        if (next.recoveryEpoch() != members.recoveryEpoch()) {
            stateTransfer.forgetSessions();
        }
        members = next;
        tasks.run(() -> {
            if (closingFor != 0) {
                unpublish();
                successorEpoch = closingFor;
            }
            step(new Event.MembershipChanged(next));
        });
    }

    private void unpublish() {
        if (successorEpoch == 0) {
            context.followed().publish(layout.name.head(), null);
            context.followed().publishTerm(layout, null, false);
        }
    }

    /**
     * A leader is needed and none is known. Only the first reachable voter in ring order campaigns, to avoid a split vote.
     * Voters that warm up come last. Call from a task.
     */
    void requestElection() {
        String first = members.sets().getLast().voters().stream()
                .filter(voter -> context.peers().isLinked(voter))
                .min(Comparator.comparing(context.peers()::isWarmingUp))
                .orElse(context.storeId());
        if (leader == null && first.equals(context.storeId())) {
            step(new Event.Campaign());
        }
    }

    void receive(String from, ByteString message) throws MalformedMessageException {
        List<RaftEntry> sent = new ArrayList<>(1);
        Message decoded = RaftCodec.decode(message, (_, encoded) -> {
            List<Entry> described = new ArrayList<>(encoded.size());
            for (ByteString bytes : encoded) {
                sent.add(RaftEntry.decode(bytes));
                described.add(sent.getLast().entry);
            }
            return described;
        });
        if (decoded instanceof Message.Append append) {
            Message accepted = capacity.trim(append, sent, entries.last(), members);
            List<Appended> arriving = new ArrayList<>(sent.size());
            sent.forEach(entry -> arriving.add(split(entry)));
            tasks.run(() -> {
                step(new Event.Received(from, accepted), append.previous().index() + 1, arriving);
                caughtUp |= append.commit() > 0 && core.commitIndex() >= append.commit();
            });
        } else if (decoded != null) {
            if (decoded instanceof Message.PreVote) {
                checkLeaderLink(); // the sender may have noticed the leader's failure first
            }
            submit(new Event.Received(from, decoded));
        }
    }

    // --- requests of the shares; each is a task

    /** An entry of a term that has ended is dropped. Its share learns of the new leader instead. */
    void propose(RaftEntry entry, EntryPart[] parts) {
        if (isLeader() && entry.entry.term().equals(term)) {
            queued.add(new Appended(entry, parts));
            context.memory().charge(entry.payloadBytes(), 0);
            scheduleFlush();
        }
    }

    void read(ReadBatches.Read read) {
        reads.add(read);
        scheduleFlush();
    }

    /** All proposals of one iteration share a step, and with it a message to each follower. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            tasks.post(this::flush);
        }
    }

    /** <b>Must</b>: no proposal is refused here, because later ones may depend on it. It waits until the term ends, if necessary. */
    private void flush() {
        flushScheduled = false;
        if (!queued.isEmpty() && core.refusal() == null) {
            List<Appended> batch = takeQueued();
            List<Integer> sizes = new ArrayList<>(batch.size());
            batch.forEach(each -> sizes.add(each.entry().entry.bytes()));
            step(new Event.Propose(sizes), core.last().index() + 1, batch);
        }
        reads.flush(core.last().index() + queued.size());
    }

    private List<Appended> takeQueued() {
        List<Appended> taken = queued;
        queued = new ArrayList<>();
        taken.forEach(each -> context.memory().charge(-each.entry().payloadBytes(), 0));
        return taken;
    }

    void readBack(long first, List<Entry> expected, Consumer<List<ByteString>> done) {
        evicted.read(first, expected, loaded -> {
            if (!evicted.isUnreadable()) {
                done.accept(loaded);
            }
        });
    }

    void writeReleased(int share, long index, Runnable durable) {
        logWriter.raiseReleased(layout.partitionsOfShare(share), index);
        writeState(durable);
    }

    void onStored(int share, long index) {
        storedByShare[share] = Math.max(storedByShare[share], index);
        int few = context.settings().minRetainedBytes();
        boolean worthAStep =
                storedIndex() >= compactionIndex + MIN_ENTRIES_PER_COMPACTION || entries.bytes() > 4L * few;
        if (entries.bytes() > few && worthAStep) {
            compact(context.settings().leftBehindAt(entries.bytes(), layout.partitions.size()));
        }
        closeIfHandedOver();
    }

    // --- persistence

    private void persist(Effect.Persist persist, long first, List<Appended> arriving) {
        long start = persist.start().index();
        if (start > entries.last() || (persist.truncateFrom() > 0 && persist.truncateFrom() <= start)) {
            restartAfter(start);
        } else if (persist.truncateFrom() > 0) {
            entries.truncate(persist.truncateFrom());
            toShares(share -> share.entries.truncate(persist.truncateFrom()));
        }
        List<Appended> appended = new ArrayList<>(persist.entries().size());
        List<RaftEntry> written = new ArrayList<>(persist.entries().size());
        for (int i = 0; i < persist.entries().size(); i++) {
            long at = persist.first() + i - first;
            appended.add(
                    at >= 0 && at < arriving.size()
                            ? arriving.get((int) at)
                            : split(RaftEntry.noOp(persist.entries().get(i).term())));
            RaftEntry entry = appended.getLast().entry();
            entries.add(entry);
            written.add(entry);
            if (entry.isTyped) {
                context.support().markTypesStored();
            }
            if (entry.isOfTransaction) {
                context.support().markTransactionsStarted();
            }
        }
        List<LogShare> all = appended.isEmpty() ? List.of() : shares;
        for (int i = 0; i < all.size(); i++) {
            LogShare share = all.get(i);
            List<EntryPart> parts = partsOf(appended, i);
            share.tasks.submit(() -> share.append(parts));
        }
        logWriter.append(persist, written, () -> submit(new Event.Persisted(persist.number())));
    }

    private void writeState(Runnable durable) {
        logWriter.writeState(core.start(), entries.last(), () -> tasks.run(durable));
    }

    // --- compaction

    /** <b>Must</b>: an entry counts only when all shares have stored it. */
    private long storedIndex() {
        return shares.isEmpty() ? committed : Longs.min(storedByShare);
    }

    /**
     * Lets compaction reclaim the stored entries, without waiting for the next maintenance.
     *
     * <p><b>Must</b>: none is retained for a lagging replica, which may itself wait for space that it holds for this one.
     */
    void releaseLogSpace() {
        tasks.run(() -> {
            toShares(LogShare::storeNow);
            compact(Event.LeftBehind.ANY);
            discardStoredEntries();
        });
    }

    private void discardStoredEntries() {
        if (entries.bytes() > context.settings().minRetainedBytes()) {
            compact(context.settings().leftBehindAt(entries.bytes(), layout.partitions.size()));
        }
        if (logWriter.compactedBytes() > context.settings().minRetainedBytes()) {
            writeState(() -> {});
        }
    }

    /** Frees memory: compacts stored entries, leaving the given members behind, and evicts payloads that are not needed now. */
    void shrink(Event.LeftBehind leftBehind) {
        if (entries.bytes() == 0) {
            return;
        }
        tasks.run(() -> {
            compact(leftBehind);
            long stored = storedIndex();
            long durable = core.durableIndex();
            boolean sending = isLeader() && !stalled;
            entries.evict(
                    entry -> entry.index <= stored || (!sending && entry.index > committed && entry.index <= durable));
            toShares(share -> share.evict(durable));
        });
    }

    /** Compacts stored entries, leaving at most the given members behind. */
    private void compact(Event.LeftBehind leftBehind) {
        long before = entries.bytes();
        compactionIndex = storedIndex();
        step(new Event.Compact(compactionIndex, leftBehind));
        entries.compact(core.start().index());
        logWriter.addCompactedBytes(before - entries.bytes());
    }

    // --- state transfer

    /** <b>Must</b>: a log of one partition skips nothing. A move takes its acknowledgements as proof that it has the records. */
    private void startStateTransfer(String from, LogPosition upTo, boolean maySkip) {
        stateTransfer.start(from, upTo.index());
        if (stateTransfer.hasReached(upTo.index()) || shares.isEmpty()) {
            step(new Event.StateTransferred(upTo));
        } else if (maySkip && layout.name.shared()) {
            step(new Event.Restoring(true));
            step(new Event.StateTransferred(upTo));
        }
        closeGap();
    }

    /** <b>Must</b>: the gap is durable with the new start of the log. */
    private void restartAfter(long start) {
        boolean skipped = !stateTransfer.hasReached(start) && !shares.isEmpty();
        if (skipped) {
            GroupGap gap = GroupGap.newBuilder()
                    .setLast(start)
                    .setEpoch(members.epoch())
                    .setFromStart(entries.last() == 0 || stateTransfer.hasGapFromStart())
                    .build();
            stateTransfer.openGap(gap);
            logWriter.edit(state -> state.setGap(gap));
        }
        entries.restart(start);
        committed = start;
        Arrays.fill(storedByShare, start);
        toShares(share -> share.restart(start, skipped));
    }

    /** A repair session copied all records that the peer held in the partition. Call from a task. */
    void onRepairCompleted(int partition, String peer, StoredIndex copied, long recoveryEpoch) {
        if (recoveryEpoch != members.recoveryEpoch()) {
            copied = StoredIndex.NONE;
        }
        stateTransfer.onRepairCompleted(partition, peer, copied, this::wantedIndex, () -> leader);
        if (core.transferTarget() instanceof LogPosition target && stateTransfer.hasReached(target.index())) {
            step(new Event.StateTransferred(target));
        }
        closeGap();
    }

    /** The index that a state transfer must reach; 0 for none. */
    private long wantedIndex() {
        return core.transferTarget() instanceof LogPosition target ? target.index() : 0;
    }

    private void closeGap() {
        List<Integer> restored = stateTransfer.takeRestored(members);
        for (int partition : restored) {
            if (shareOf(partition) instanceof LogShare share) {
                share.tasks.submit(() -> share.partition(partition).onEntriesSkipped(false));
            }
        }
        if (core.isRestoring() && !stateTransfer.hasGap()) {
            logWriter.edit(GroupState.Builder::clearGap);
            step(new Event.Restoring(false));
            writeState(() -> {});
        }
        closeIfHandedOver();
    }

    // --- handover

    /**
     * <b>Must</b>: the next logs start only after this replica has stored an entry of the ring that hands the partitions over,
     * and all entries before it. That entry follows the log's last write.
     */
    private void closeIfHandedOver() {
        if (successorEpoch != 0 && !writingClosed && !shares.isEmpty() && hasStoredEntryOf(successorEpoch)) {
            writingClosed = true;
            logWriter.edit(state -> state.setClosed(true));
            writeState(() -> {
                toShares(LogShare::close);
                shares = List.of();
                handedOver.accept(successorEpoch);
            });
        }
    }

    /** Whether this replica has the records of all entries up to one that was committed under this ring epoch or a later one. */
    private boolean hasStoredEntryOf(long epoch) {
        long stored = storedIndex();
        Term last = entries.has(stored)
                ? entries.get(stored).entry.term()
                : core.start().term();
        return core.isComplete() && !stateTransfer.hasGap() && last.epoch() >= epoch;
    }

    /**
     * Whether the log has entries, but none that was committed under this ring epoch is stored yet.
     *
     * <p><b>Must</b>: also true while the replica is incomplete, because an empty log does not prove that there were no
     * entries.
     */
    boolean lacksEntriesBefore(long changedEpoch) {
        tasks.run(() -> toShares(LogShare::storeNow));
        return !isComplete() || (core.last().index() > 0 && !hasStoredEntryOf(changedEpoch));
    }

    // --- the state

    boolean isLeader() {
        return context.storeId().equals(leader);
    }

    /** Whether the log only remains for the replicas that have not handed its partitions over yet. */
    boolean isHandedOver() {
        return shares.isEmpty();
    }

    boolean isLeaderless() {
        return pulse.isLeaderless();
    }

    /** Whether this replica leads, but cannot serve all partitions. */
    boolean isBlocked() {
        return stalled || (isLeader() && stateTransfer.hasGap());
    }

    /** False from a data loss until a leader has restored this replica. */
    boolean isComplete() {
        return core.isComplete() && !stateTransfer.hasGapFromStart();
    }

    /** Transfers leadership to another replica before a shutdown. */
    void transferLeadership() {
        if (isLeader()) {
            successors.next(members).ifPresent(next -> submit(new Event.TransferLeadership(next)));
        }
    }

    /**
     * An incomplete replica cannot campaign, and only a leader can restore it. The group may be dormant on the other
     * replicas if it never had an entry; any message starts it there and triggers an election.
     */
    private void wakeDormantReplicas() {
        if (!core.isComplete() && leader == null) {
            members.all().stream()
                    .filter(member -> !member.equals(context.storeId()))
                    .forEach(member -> sender.send(member, new Message.StaleTerm(core.term())));
        }
    }

    /** Whether data was lost since the group was opened, in which case it must be reopened. */
    boolean hasLostData() {
        boolean damaged = stateMachine.damaged();
        boolean nothingToLose = !core.isComplete() && core.last().index() == 0;
        if (damaged ? openedDamaged && nothingToLose : stateMachine.suspect()) {
            // The loss is already accounted for, or it concerns only unsynced writes.
            generation = stateMachine.generation();
        }
        return evicted.isUnreadable() || stateMachine.generation() != generation || (damaged && !openedDamaged);
    }

    /** Closes the replica because the log has ended on this store, or must be reopened. */
    void close() {
        tasks.close();
        takeQueued();
        unpublish();
        toShares(LogShare::close);
        evicted.close();
        entries.restart(committed);
    }

    // --- hints for the shares; thread-safe

    RaftMembers members() {
        return members;
    }

    Effect.Refused.@Nullable Cause refusal() {
        return refusal;
    }

    /** Whether this replica leads, and has committed an entry of its term. */
    boolean servesReads() {
        return servesReads;
    }

    /** Whether this replica leads but has been unable to commit for several seconds. */
    boolean isStalled() {
        return stalled;
    }

    /** Whether this replica has just started to ask for votes. */
    boolean isCampaigning() {
        return campaigning && !failedElection;
    }

    /** An election has failed, and too few voters are reachable for another. One behind a relay may be leading. */
    boolean lacksVoters() {
        return failedElection && !members.canElect(context.peers()::isUpOrRelayed);
    }

    /** Whether this replica leads, or has reached a leader's commit index since it was opened. */
    boolean hasCaughtUp() {
        return current;
    }
}
