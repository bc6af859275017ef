package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.Unserved;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.Members;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Place;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.Term;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
final class Group implements ReadQuestion.Reader, EntryApplier.Host {
    /** How long a key listing waits for pending entries to be stored. */
    private static final long SHOWN_NANOS = 1_000_000_000;

    private static final long LOOK_AGAIN_NANOS = 2_000_000;
    private static final int DROPPED_TOGETHER = 8;

    /** A group without a leader, or without commits, is reported after this time. A failover takes less. */
    private static final long UNHEALTHY_TICKS = 3_000 / GroupSettings.TICK_MILLIS;

    private final GroupTies ties;
    private final int partition;
    private final GroupSide copy;
    private final Raft core;
    private final HeldEntries entries;
    private final GroupLogWriter logWriter;
    private final EntryApplier applier;
    private final GroupMail mail;
    private final EvictedEntries evicted;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean closed;
    private final Successors successors;

    private @Nullable String leader;
    private Members members;

    /** The last index that was offered to the core for compaction. */
    private long offered;

    private final Proposals proposals;
    private Effect.Refused.@Nullable Why refused;
    private final ReadPoints reads = new ReadPoints();
    private final WantedRecords records;
    private long life;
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

    private int leaderlessTicks;
    private int stalledTicks;
    private long appliedAtLastTick;

    Group(GroupTies ties, int partition, GroupSide copy, Members members, KeptGroup kept) {
        this.ties = ties;
        this.proposals = new Proposals(ties.loop());
        this.successors = new Successors(ties);
        this.partition = partition;
        this.copy = copy;
        this.life = copy.life();
        this.openedDamaged = copy.damaged();

        this.members = members;
        this.logWriter = new GroupLogWriter(ties.log(), partition, kept.state());
        this.entries = new HeldEntries(kept.stored().start().index() + 1, ties.memory());
        for (HeldEntry entry : kept.entries()) {
            entries.add(entry);
            if (entry.isRelease && entry.index <= kept.released()) {
                entries.stored(entry);
            }
        }
        this.records = new WantedRecords(ties, partition);
        this.evicted = new EvictedEntries(ties.loader(), partition, entries, this::run);
        this.mail = new GroupMail(ties, partition, entries, evicted);
        this.applier = new EntryApplier(this, ties.loop(), copy, kept, entries, evicted, proposals, reads);
        copy.follow(entries.ahead(applier::appliedIndex));
        this.core = new Raft(ties.storeId(), ties.settings().raft(), ties.random(), members, kept.stored());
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
    private void step(Event event, long first, List<HeldEntry> arriving) {
        boolean wasWhole = core.isWhole();
        List<Effect> effects = core.step(event);
        if (!wasWhole && ties.storeId().equals(core.leader())) {
            servesFrom = core.last().index();
        }
        ties.followed().follows(partition, core.followed());
        for (Effect effect : effects) {
            carryOut(effect, first, arriving);
        }
    }

    private void carryOut(Effect effect, long first, List<HeldEntry> arriving) {
        switch (effect) {
            case Effect.Persist persist -> persist(persist, first, arriving);
            case Effect.Send(String to, Message message) -> mail.send(to, message);
            case Effect.Commit(long upTo) -> applier.commit(upTo);
            case Effect.Readable(long index, List<Long> readable) ->
                readable.forEach(token -> reads.readable(token, index, applier.appliedIndex()));
            case Effect.Lost(List<Long> lost) -> lost.forEach(reads::lost);
            case Effect.Refused(Effect.Refused.Why why) -> refused = why;
            case Effect.Copy(String from, Place upTo) -> records.ask(from, upTo);
            case Effect.Leader(String peer, Term term) -> {
                leader = peer;
                ties.events().led(partition, peer, term);
            }
        }
    }

    // --- events

    void tick() {
        lookForLeader();
        run(() -> step(new Event.Tick()));
        acceptsValues = false;
        leaderlessTicks = leader == null ? leaderlessTicks + 1 : 0;
        long applied = applier.appliedIndex();
        stalledTicks = leads() && applied == appliedAtLastTick && (applied < entries.last() || !canCommit())
                ? stalledTicks + 1
                : 0;
        appliedAtLastTick = applied;
        if (leads()) {
            ties.events().lags(partition, core.lag());
        }
    }

    /** Called about once a second. */
    void maintain() {
        wakeOthers();
        run(() -> {
            proposals.dropAbandoned();
            reads.dropAbandoned();
            if (entries.bytes() > ties.settings().fewBytes()) {
                drop(ties.settings().lacking(entries.bytes()));
            }
            if (logWriter.compactedBytes() > ties.settings().fewBytes()) {
                writeState(() -> {});
            }
        });
        String from = leader;
        if (declined && from != null) {
            ties.copies().wanted(partition, from); // repair fetches the deletes that free space on this node
        }
        declined = false;
    }

    /** Writes the records of committed entries without waiting for the next batch. */
    void storeNow() {
        applier.flush();
    }

    /**
     * Frees memory: compacts stored entries, leaving the given members behind, and evicts payloads that are not needed
     * now.
     */
    void shrink(Event.Lacking lacking) {
        if (entries.bytes() == 0) {
            return;
        }
        run(() -> {
            proposals.dropAbandoned();
            drop(lacking);
            long applied = applier.appliedIndex();
            long durable = core.durable();
            entries.evict(entry -> entry.stored
                    || (entry.index > applied && entry.index <= durable && !proposals.isWaiting(entry.index)));
        });
    }

    /** @param stores the stores whose disks are full */
    void disksFull(Set<String> stores) {
        run(() -> step(new Event.DisksFull(stores)));
    }

    private void lookForLeader() {
        String followed = leader;
        if (followed != null && !ties.peers().isLinked(followed)) {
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
        return members.recoveryEpoch() < recoveryEpoch && members.learners().contains(ties.storeId());
    }

    void changed(Members next) {
        if (!next.equals(members)) {
            members = next;
            run(() -> step(new Event.Changed(next)));
        }
    }

    /**
     * A client needs a leader and none is known. Only the first reachable voter in ring order campaigns, to avoid a
     * split vote.
     */
    void wanted() {
        String first = members.sets().getLast().voters().stream()
                .filter(voter -> ties.peers().isLinked(voter))
                .findFirst()
                .orElse(ties.storeId());
        if (leader == null && first.equals(ties.storeId())) {
            run(() -> step(new Event.Wanted()));
        }
    }

    void received(String from, ByteString message) throws UnreadableException {
        List<HeldEntry> arriving = new ArrayList<>(1);
        Message decoded = GroupCodec.decode(message, (after, sent) -> entries.same(after, sent, arriving));
        if (decoded instanceof Message.Append append) {
            Message accepted = accepted(append, arriving);
            run(() -> step(new Event.Received(from, accepted), append.previous().index() + 1, arriving));
        } else if (decoded != null) {
            if (decoded instanceof Message.PreVote) {
                lookForLeader(); // the sender may have noticed the leader's failure first
            }
            run(() -> step(new Event.Received(from, decoded)));
        }
    }

    /** The append up to the first new value for which this replica has no memory or disk space. The leader sends the rest again. */
    private Message.Append accepted(Message.Append append, List<HeldEntry> arriving) {
        boolean noMemory = ties.memory().isExhausted();
        if (!noMemory && ties.space().get() != LogSpace.EXHAUSTED) {
            return append;
        }
        for (int i = 0; i < arriving.size(); i++) {
            long index = append.previous().index() + 1 + i;
            if (arriving.get(i).hasValue && index > entries.last() && (noMemory || !isNeededToCommit(index, append))) {
                declined |= !noMemory;
                return append.truncated(i);
            }
        }
        return append;
    }

    /** Deletes queue behind an uncommitted value, so a full disk still takes one that the other replicas cannot commit alone. */
    private boolean isNeededToCommit(long index, Message.Append append) {
        return index > append.commit() && !members.canCommit(this::hasSpace);
    }

    // --- persistence

    private void persist(Effect.Persist persist, long first, List<HeldEntry> arriving) {
        if (persist.start().index() > entries.last()
                || (persist.cutFrom() > 0
                        && persist.cutFrom() <= persist.start().index())) {
            entries.restart(persist.start().index());
            proposals.forget(persist.start().index());
            applier.restart(persist.start());
        } else if (persist.cutFrom() > 0) {
            entries.cut(persist.cutFrom());
        }
        List<ByteBuffer> bytes = new ArrayList<>(persist.entries().size());
        for (int i = 0; i < persist.entries().size(); i++) {
            long at = persist.first() + i - first;
            HeldEntry entry = at >= 0 && at < arriving.size()
                    ? arriving.get((int) at)
                    : HeldEntry.beginning(persist.entries().get(i).term());
            entries.add(entry);
            bytes.add(entry.bytes().asReadOnlyByteBuffer());
        }
        logWriter.append(persist, bytes, () -> run(() -> step(new Event.Persisted(persist.number()))));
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
        int few = ties.settings().fewBytes();
        boolean worthAStep = applier.storedIndex() >= offered + DROPPED_TOGETHER || entries.bytes() > 4L * few;
        if (entries.bytes() > few && worthAStep) {
            drop(ties.settings().lacking(entries.bytes()));
        }
    }

    /** Compacts stored entries, leaving at most the given members behind. */
    private void drop(Event.Lacking lacking) {
        long before = entries.bytes();
        offered = applier.storedIndex();
        step(new Event.Dropped(offered, lacking));
        entries.drop(core.start().index());
        logWriter.addCompactedBytes(before - entries.bytes());
    }

    /** A repair session copied all records that the peer held when it had stored the entries up to this index. */
    void copied(long itsApplied) {
        Place reached = records.reached(itsApplied, () -> leader);
        if (reached != null) {
            run(() -> step(new Event.Copied(reached)));
        }
    }

    // --- client operations

    boolean leads() {
        return ties.storeId().equals(leader);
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

    GroupSide copy() {
        return copy;
    }

    /** The key's latest entry, committed or not; null if the stored record is current. */
    @Nullable HeldEntry newest(Key key) {
        return entries.newest(key);
    }

    /** Like {@link #newest}, but only among committed entries. */
    @Nullable HeldEntry newestCommitted(Key key) {
        return entries.newest(key, applier.appliedIndex());
    }

    /** Proposes the record. Returns null, or the reason for a refusal. Call only from a task of {@link #run}. */
    Effect.Refused.@Nullable Why propose(Key key, KeyRecord record, Proposal proposal) {
        HeldEntry entry = HeldEntry.of(core.term(), key, record);
        long index = core.last().index() + 1;
        refused = null;
        proposals.add(index, entry, proposal);
        step(new Event.Propose(List.of(entry.entry.bytes())), index, List.of(entry));
        Effect.Refused.Why why = refused;
        if (why != null) {
            proposals.withdraw(index);
        }
        return why;
    }

    /** Starts ReadIndex for one read. Call only from a task of {@link #run}. */
    void read(ReadPoint read) {
        Set<String> confirmers = core.confirmers();
        if (confirmers == null) {
            step(new Event.Read(reads.add(read)));
        } else {
            new ReadQuestion(this, core, read, confirmers.size()).ask(ties.confirmations(), partition, confirmers);
        }
    }

    @Override
    public void mayRead(ReadPoint read, long index) {
        run(() -> reads.await(index, applier.appliedIndex(), read::reached));
    }

    @Override
    public void doubts(ReadPoint read, String silent) {
        run(() -> {
            step(new Event.Silent(silent));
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
        whenStored(core.last().index(), ties.clock().nanos() + SHOWN_NANOS, then);
    }

    /** As {@link #whenStored(Consumer)}, but does not wait for entries that are not committed yet. */
    void whenAppliedAreStored(Consumer<Boolean> then) {
        whenStored(applier.appliedIndex(), ties.clock().nanos() + SHOWN_NANOS, then);
    }

    private void whenStored(long upTo, long until, Consumer<Boolean> then) {
        applier.flush();
        if (applier.storedIndex() >= Math.min(upTo, core.last().index())) {
            then.accept(true);
        } else if (closed || ties.clock().nanos() >= until) {
            then.accept(false);
        } else {
            ties.loop().after(LOOK_AGAIN_NANOS, () -> whenStored(upTo, until, then));
        }
    }

    /** Why this leader cannot commit a write now; null if it can. */
    @Nullable Unserved writeObstacle(boolean hasValue) {
        acceptsValues = acceptsValues || members.canCommit(this::hasSpace);
        if (!acceptsValues && !canCommit()) {
            return whyNoCommit();
        }
        if (!hasValue) {
            return ties.memory().isExhausted() ? Unserved.OVERLOADED : null;
        }
        if (!acceptsValues || ties.space().get() != LogSpace.AVAILABLE) {
            return Unserved.DISK_FULL;
        }
        return ties.memory().admitsValues() ? null : Unserved.OVERLOADED;
    }

    /** Why this leader cannot serve a read now; null if it can. Reads need one committed entry of its term. */
    @Nullable Unserved readObstacle() {
        return core.servesReads() || (canCommit() && !isStalled()) ? null : whyNoCommit();
    }

    /** A leader that reaches too few replicas to stay in office may be replaced in a moment. */
    private Unserved whyNoCommit() {
        return members.canConfirm(ties.peers()::isUp) ? Unserved.TOO_FEW_REPLICAS : Unserved.NOT_THE_LEADER;
    }

    private boolean canCommit() {
        return members.canCommit(ties.peers()::isUp);
    }

    private boolean hasSpace(String member) {
        return ties.peers().isUp(member) && !ties.peers().isDiskFull(member);
    }

    /** A leader that was incomplete may have records that are ahead of its log, or still under repair. */
    boolean isRecovering() {
        if (servesFrom > 0 && storedUpTo() >= servesFrom && !copy.suspect()) {
            servesFrom = 0;
        }
        return servesFrom > 0;
    }

    /** An election has failed, and too few voters are reachable for another. */
    boolean lacksVoters() {
        return leaderlessTicks > ties.settings().raft().election() && !members.canElect(ties.peers()::isUp);
    }

    boolean isLeaderless() {
        return leaderlessTicks >= unhealthyTicks();
    }

    /** Whether this replica leads but has been unable to commit for several seconds. */
    boolean isStalled() {
        return stalledTicks >= unhealthyTicks();
    }

    private long unhealthyTicks() {
        return Math.max(UNHEALTHY_TICKS, 3L * ties.settings().raft().election());
    }

    /** Transfers leadership to another replica before a shutdown. */
    void transfer() {
        if (leads()) {
            successors.next(members).ifPresent(next -> run(() -> step(new Event.Transfer(next))));
        }
    }

    /** Whether shutdown should wait: a proposal is undecided, or this replica leads although another could. */
    boolean isBusy() {
        return !proposals.isEmpty() || (leads() && successors.hasAny(members));
    }

    /** False from a data loss until a leader has restored this replica. */
    boolean isWhole() {
        return core.isWhole();
    }

    /**
     * An incomplete replica cannot campaign, and only a leader can restore it. The group may be dormant on the other
     * replicas if it never had an entry; any message starts it there and triggers an election.
     */
    private void wakeOthers() {
        if (!isWhole() && leader == null) {
            members.all().stream()
                    .filter(member -> !member.equals(ties.storeId()))
                    .forEach(member -> mail.send(member, new Message.Outdated(core.term())));
        }
    }

    /** Whether data was lost since the group was opened, in which case it must be reopened. */
    boolean lostData() {
        boolean damaged = copy.damaged();
        boolean nothingToLose = !isWhole() && core.last().index() == 0;
        if (damaged ? openedDamaged && nothingToLose : copy.suspect()) {
            life = copy.life(); // the loss is already accounted for, or it concerns only unsynced writes
        }
        return evicted.isUnreadable() || copy.life() != life || (damaged && !openedDamaged);
    }

    /**
     * Whether the log has entries, but none that was committed under this ring epoch is stored yet.
     *
     * <p><b>Must</b>: also true while the replica is incomplete, because an empty log does not prove that there were no
     * entries.
     */
    boolean lacksEntriesBefore(long changedEpoch) {
        applier.flush();
        return !isWhole() || (core.last().index() > 0 && !applier.hasStoredEntryOf(changedEpoch));
    }

    /**
     * Closes the replica because this store left the group or must reopen it. Pending proposals end with an unknown
     * outcome.
     */
    void close() {
        closed = true;
        leader = null;
        ties.followed().follows(partition, null);
        copy.follow(GroupSide.Ahead.NOTHING);
        proposals.forget(Long.MAX_VALUE);
        evicted.close();
        entries.restart(applier.appliedIndex());
    }
}
