package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.raft.GroupState;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a partition's group: the host of the core, which it steps one event at a time, and carries out all that a step asks for
 * before the next. On the partition's loop.
 */
final class Group implements ReadQuestion.Reader {
    /** How long a search waits for a leader to say what is committed. */
    private static final long SHOWN_NANOS = 1_000_000_000;

    private static final long LOOK_AGAIN_NANOS = 2_000_000;
    private static final int DROPPED_TOGETHER = 8;
    private static final byte[] SAME = {};

    private final GroupTies ties;
    private final int partition;
    private final GroupSide copy;
    private final Raft core;
    private final HeldEntries entries;
    private final CopyWriter writer;
    private final GroupMail mail;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean closed;
    private final Successors successors;

    /** As it was written last. */
    private GroupState state;

    private Effect.@Nullable Persist promised;
    private @Nullable String leader;
    private Members members;
    /** Committed, and on its way into the copy. */
    private long applied;
    /** Durable there. */
    private long stored;

    /** Entries up to this index were offered to the core, which may give them up. */
    private long offered;
    /** As {@link KeptGroup#released()}, durably. */
    private long released;

    private final Proposals proposals;
    private Effect.Refused.@Nullable Why refused;
    private final ReadPoints reads = new ReadPoints();
    private final WantedRecords records;
    private final long life;

    private final LatestRing latestRing;

    Group(GroupTies ties, int partition, GroupSide copy, Members members, KeptGroup kept) {
        this.ties = ties;
        this.proposals = new Proposals(ties.loop());
        this.successors = new Successors(ties);
        this.partition = partition;
        this.copy = copy;
        this.life = copy.life();
        this.latestRing = new LatestRing(kept.stored().start().term().ring());
        this.members = members;
        this.state = kept.state();
        this.released = kept.released();
        this.applied = kept.stored().start().index();
        this.stored = applied;
        this.entries = new HeldEntries(applied + 1);
        for (HeldEntry entry : kept.entries()) {
            entries.add(entry);
            if (entry.isRelease && entry.index <= kept.released()) {
                entries.stored(entry);
            }
        }
        this.records = new WantedRecords(ties, partition);
        this.mail = new GroupMail(ties, partition, entries);
        this.writer = new CopyWriter(ties.loop(), entries, copy, this::run, this::stored);
        writer.restart(applied);
        copy.follow(entries.ahead(() -> applied));
        this.core = new Raft(ties.storeId(), ties.settings().raft(), ties.random(), members, kept.stored());
    }

    // --- one thing after the other

    /** Runs it now, or after what is under way here. */
    void run(Runnable task) {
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

    /** @param first index of the first of the entries that come with the event */
    private void step(Event event, long first, List<HeldEntry> arriving) {
        List<Effect> effects = core.step(event);
        ties.followed().follows(partition, core.followed());
        for (Effect effect : effects) {
            carryOut(effect, first, arriving);
        }
    }

    private void carryOut(Effect effect, long first, List<HeldEntry> arriving) {
        switch (effect) {
            case Effect.Persist persist -> persist(persist, first, arriving);
            case Effect.Send(String to, Message message) -> mail.send(to, message);
            case Effect.Commit(long upTo) -> apply(upTo);
            case Effect.Readable(long index, List<Long> readable) ->
                readable.forEach(token -> reads.readable(token, index, applied));
            case Effect.Lost(List<Long> lost) -> lost.forEach(reads::lost);
            case Effect.Refused(Effect.Refused.Why why) -> refused = why;
            case Effect.Copy(String from, Place upTo) -> records.ask(from, upTo);
            case Effect.Leader(String peer, Term term) -> {
                leader = peer;
                ties.events().led(partition, peer, term);
            }
        }
    }

    // --- what happens

    void tick() {
        lookForLeader();
        run(() -> step(new Event.Tick()));
        if (leads()) {
            ties.events().lags(partition, core.lag());
        }
    }

    private void lookForLeader() {
        String followed = leader;
        if (followed != null && !ties.peers().isLinked(followed)) {
            linkLost(followed);
        }
    }

    /** What was sent to the peer, or came from it, may be lost. */
    void linkLost(String peer) {
        run(() -> step(new Event.LinkLost(peer)));
    }

    void changed(Members next) {
        if (!next.equals(members)) {
            members = next;
            run(() -> step(new Event.Changed(next)));
        }
    }

    /** Somebody wants a leader, and none is known: the first in the ring's list that can be reached stands, so that not all do at once. */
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
        Message decoded = GroupCodec.decode(
                message, (after, sent) -> isShortOfSpace() ? List.of() : entries.same(after, sent, arriving));
        if (decoded != null) {
            if (decoded instanceof Message.PreVote) {
                lookForLeader(); // the other one saw first that it is gone
            }
            long first =
                    decoded instanceof Message.Append append ? append.previous().index() + 1 : 0;
            run(() -> step(new Event.Received(from, decoded), first, arriving));
        }
    }

    // --- the log

    private void persist(Effect.Persist persist, long first, List<HeldEntry> arriving) {
        if (persist.start().index() > entries.last()) {
            entries.restart(persist.start().index());
            proposals.forget(persist.start().index());
            applied = persist.start().index();
            stored = applied;
            writer.restart(applied);
            latestRing.committed(applied, persist.start().term().ring());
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
            bytes.add(entry.bytes.asReadOnlyByteBuffer());
        }
        byte[] changed = SAME;
        Effect.Persist before = promised;
        if (before == null || !persist.promisesTheSame(before)) {
            GroupState now = KeptGroup.state(persist, state.getReleased());
            changed = now.equals(state) ? SAME : now.toByteArray();
            state = now;
        }
        promised = persist;
        ties.log()
                .write(
                        partition,
                        new RaftLog.Write(changed, persist.start().index(), persist.first() - 1, bytes),
                        () -> run(() -> step(new Event.Persisted(persist.number()))));
    }

    // --- committed entries go into the copy

    private void apply(long upTo) {
        long before = applied;
        applied = Math.max(before, upTo);
        for (long index = before + 1; index <= upTo; index++) {
            HeldEntry entry = entries.get(index);
            latestRing.committed(index, entry.entry.term().ring());
            proposals.decided(index, entry);
        }
        writer.committed(applied);
        reads.applied(applied);
    }

    private void stored(HeldEntry entry) {
        if (!entry.isRelease || entry.index <= released) {
            ended(entry);
        } else if (entries.hasRelease(released, entry.index, applied)) {
            ties.loop().after(LOOK_AGAIN_NANOS, () -> run(() -> stored(entry)));
        } else {
            state = state.toBuilder()
                    .setReleased(Math.max(state.getReleased(), entry.index))
                    .build();
            RaftLog.Write write =
                    new RaftLog.Write(state.toByteArray(), state.getStart().getIndex(), entries.last(), List.of());
            ties.log()
                    .write(
                            partition,
                            write,
                            () -> run(() -> {
                                released = Math.max(released, entry.index);
                                ended(entry);
                            }));
        }
    }

    private void ended(HeldEntry entry) {
        entries.stored(entry);
        while (stored < applied && entries.get(stored + 1).stored) {
            stored++;
        }
        int few = ties.settings().fewBytes();
        boolean worthAStep = stored >= offered + DROPPED_TOGETHER || entries.bytes() > 4L * few;
        if (entries.bytes() > few && worthAStep) {
            offered = stored;
            step(new Event.Dropped(stored, ties.settings().lacking(entries.bytes())));
            entries.drop(core.start().index());
        }
    }

    /** This replica has all that the store held, which had applied entries up to the index when they began to compare. */
    void copied(long itsApplied) {
        Place reached = records.reached(itsApplied, () -> leader);
        if (reached != null) {
            run(() -> step(new Event.Copied(reached)));
        }
    }

    // --- for the operations of clients

    boolean leads() {
        return ties.storeId().equals(leader);
    }

    @Nullable String leader() {
        return leader;
    }

    Term term() {
        return core.term();
    }

    /** Entries up to this index are in the copy, durably. */
    long storedUpTo() {
        writer.hurry();
        return stored;
    }

    GroupSide copy() {
        return copy;
    }

    /** The latest entry of the key, committed or not; null when the copy has the latest. */
    @Nullable HeldEntry newest(Key key) {
        return entries.newest(key);
    }

    /** As {@link #newest}, of what is committed. */
    @Nullable HeldEntry newestCommitted(Key key) {
        return entries.newest(key, applied);
    }

    /** Appends the record, or says why nothing happens. Only in a task of {@link #run}. */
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

    /** Only in a task of {@link #run}. */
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
        run(() -> reads.await(index, applied, read::reached));
    }

    @Override
    public void doubts(ReadPoint read, String silent) {
        run(() -> {
            step(new Event.Silent(silent));
            step(new Event.Read(reads.add(read)));
        });
    }

    /** Runs the task when so much is committed here, whoever leads then. Only in a task of {@link #run}. */
    void whenCommitted(long index, Runnable then) {
        reads.await(index, applied, then);
    }

    /** Tells when the copy has the entries that the log has now, but those that are cut meanwhile; false after a while. */
    void whenStored(Consumer<Boolean> then) {
        whenStored(core.last().index(), ties.clock().nanos() + SHOWN_NANOS, then);
    }

    private void whenStored(long upTo, long until, Consumer<Boolean> then) {
        writer.hurry();
        if (stored >= Math.min(upTo, core.last().index())) {
            then.accept(true);
        } else if (closed || ties.clock().nanos() >= until) {
            then.accept(false);
        } else {
            ties.loop().after(LOOK_AGAIN_NANOS, () -> whenStored(upTo, until, then));
        }
    }

    /**
     * Entries whose records the disk has no room for stay in memory, so no more are taken: proposals are refused, and the leader counts this
     * replica as one that lags.
     */
    boolean isShortOfSpace() {
        return entries.bytes() > 2L * ties.settings().keptBytes() && writer.isDiskFull();
    }

    /** Another replica is to lead, before this one goes. */
    void transfer() {
        if (leads()) {
            successors.next(members).ifPresent(next -> run(() -> step(new Event.Transfer(next))));
        }
    }

    /** It leads although another replica could, or what it proposed has no end yet. */
    boolean isBusy() {
        return !proposals.isEmpty() || (leads() && successors.hasAny(members));
    }

    /** False after records were lost here, until all that may be missing is back. */
    boolean isWhole() {
        return core.isWhole();
    }

    /**
     * The group may sleep elsewhere, because it never had an entry. This replica cannot stand before it is whole, and only a leader tells it that it
     * is: any message wakes the others, who elect one.
     */
    void wakeOthers() {
        if (!isWhole() && leader == null) {
            members.all().stream()
                    .filter(member -> !member.equals(ties.storeId()))
                    .forEach(member -> mail.send(member, new Message.Outdated(core.term())));
        }
    }

    /** The copy has lost or dropped records since this group began. */
    boolean lostRecords() {
        return copy.life() != life;
    }

    /**
     * It has entries, and the copy none yet that the present members committed. <b>Must</b>: also after records were lost here, until all are back:
     * that no entries are left does not say that there were none.
     */
    boolean waits() {
        writer.hurry();
        return !isWhole() || (core.last().index() > 0 && !latestRing.isStoredUnder(members.epoch(), stored));
    }

    /** This store is no member any more, or begins anew. What waits here hears nothing more. */
    void close() {
        closed = true;
        leader = null;
        ties.followed().follows(partition, null);
        copy.follow(GroupSide.Ahead.NOTHING);
        proposals.forget(Long.MAX_VALUE);
    }
}
