package io.kvcluster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A simulated host of the Raft core. It persists state, delivers messages and applies committed entries. */
final class SimReplica {
    private record Write(Effect.Persist persist, List<Long> ids) {}

    /** @param index the commit index when the read arrived */
    private record PendingConfirmation(Term term, long index, Set<String> missing) {}

    private record Step(Event event, long first, List<Long> ids) {}

    final String name;
    private final RaftSimulation world;
    SimDisk disk = new SimDisk();
    /** The adopted membership, which survives crashes. */
    RaftMembers members;

    @Nullable Raft raft;

    private int incarnation;
    private boolean paused;
    private final List<Step> whilePaused = new ArrayList<>();
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private TreeMap<Long, SimDisk.DiskEntry> log = new TreeMap<>();
    private final Map<Long, PendingConfirmation> pendingConfirmations = new HashMap<>();
    private long applied;
    private long diskIsFreeAt;

    SimReplica(RaftSimulation world, String name, RaftMembers members) {
        this.world = world;
        this.name = name;
        this.members = members;
    }

    boolean leads() {
        return raft != null && name.equals(raft.leader());
    }

    boolean isMember() {
        return members.isMember(name);
    }

    void boot() {
        if (raft != null || !isMember()) {
            return;
        }
        incarnation++;
        log = new TreeMap<>(disk.log);
        applied = disk.stored().applied();
        raft = new Raft(name, world.config, world.random, members, disk.stored());
        int mine = incarnation;
        tick(mine);
    }

    private void tick(int mine) {
        world.after(50, () -> {
            if (mine == incarnation && raft != null) {
                handle(new Event.Tick());
                tick(mine);
            }
        });
    }

    /** Simulates kill -9. A random prefix of the pending writes becomes durable. */
    void crash() {
        if (raft == null) {
            return;
        }
        raft = null;
        incarnation++;
        pendingConfirmations.clear();
        paused = false;
        whilePaused.clear();
        for (int left = world.random.nextInt(writes.size() + 1); left > 0; left--) {
            Write write = writes.remove();
            disk.write(write.persist(), write.ids(), 0);
        }
        writes.clear();
        diskIsFreeAt = 0;
    }

    void pause() {
        paused = raft != null;
    }

    /**
     * Delivers the events queued during the pause in random order, except that disk completions stay in write order.
     */
    void resume() {
        paused = false;
        List<Step> waiting = new ArrayList<>(whilePaused);
        whilePaused.clear();
        Collections.shuffle(waiting, world.random);
        Iterator<Step> writes = waiting.stream()
                .filter(SimReplica::isDiskCompletion)
                .sorted(Comparator.comparingLong(step -> ((Event.Persisted) step.event()).number()))
                .toList()
                .iterator();
        int mine = incarnation;
        for (Step step : waiting) {
            Step next = isDiskCompletion(step) ? writes.next() : step;
            if (mine == incarnation) {
                step(next.event(), next.first(), next.ids());
            }
        }
    }

    private static boolean isDiskCompletion(Step step) {
        return step.event() instanceof Event.Persisted;
    }

    void adopt(RaftMembers next) {
        if (next.epoch() <= members.epoch()) {
            return;
        }
        members = next;
        if (!isMember()) {
            crash();
            disk = new SimDisk();
        } else if (raft == null) {
            boot();
        } else {
            handle(new Event.MembershipChanged(next));
        }
    }

    void propose(int count) {
        Raft core = raft;
        if (core != null && !paused) {
            List<Integer> sizes = new ArrayList<>();
            List<Long> ids = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sizes.add(1 + world.random.nextInt(150));
                ids.add(world.newId());
            }
            step(new Event.Propose(sizes), core.last().index() + 1, ids);
        }
    }

    /**
     * Starts a read. If the core allows it, the host may send the ReadIndex requests itself, with negative round
     * numbers.
     */
    void read(long token) {
        Raft core = raft;
        Set<String> confirmers = core == null || paused || !world.hostConfirmsRead() ? null : core.confirmers();
        if (core == null || confirmers == null) {
            handle(new Event.Read(token));
            return;
        }
        pendingConfirmations.put(
                token, new PendingConfirmation(core.term(), core.commitIndex(), new TreeSet<>(confirmers)));
        for (String peer : List.copyOf(new TreeSet<>(confirmers))) {
            world.send(this, peer, new Message.ConfirmLeader(core.term(), -token, 0), List.of());
            int mine = incarnation;
            world.after(75, () -> {
                if (mine == incarnation) {
                    fallBackToCore(token, peer);
                }
            });
        }
    }

    private void confirmed(Raft core, String peer, Message.Appended yes) {
        long token = -yes.round();
        PendingConfirmation question = pendingConfirmations.get(token);
        if (question == null) {
            return;
        }
        if (!core.isFollowedBy(peer, question.term(), yes.replica().generation())) {
            fallBackToCore(token, peer);
        } else if (question.missing().remove(peer) && question.missing().isEmpty()) {
            pendingConfirmations.remove(token);
            world.checkReadIndex(this, token, question.index());
        }
    }

    private void fallBackToCore(long token, String peer) {
        if (pendingConfirmations.remove(token) != null) {
            handle(new Event.ConfirmFailed(peer));
            handle(new Event.Read(token));
        }
    }

    void handle(Event event) {
        step(event, 0, List.of());
    }

    /** @param ids payload IDs of the entries that the event carries, starting at index {@code first} */
    void step(Event event, long first, List<Long> ids) {
        if (event instanceof Event.Received(String from, Message.ConfirmLeader question)
                && (respondFromHost(from, question) || question.round() < 0)) {
            return;
        }
        if (paused) {
            whilePaused.add(new Step(event, first, ids));
            return;
        }
        Raft core = raft;
        if (core == null) {
            return;
        }
        if (event instanceof Event.Received(String from, Message.Appended yes) && yes.round() < 0) {
            confirmed(core, from, yes);
            return;
        }
        List<Effect> effects;
        try {
            effects = core.step(event);
        } catch (RuntimeException bug) {
            world.reportViolation(name + " threw " + bug + " at " + event);
            return;
        }
        world.trace(name, event, effects);
        for (Effect effect : effects) {
            execute(effect, first, ids);
        }
    }

    /**
     * Responds to a ReadIndex request as the host does: on a separate thread, which runs even while the replica is
     * paused.
     */
    private boolean respondFromHost(String from, Message.ConfirmLeader question) {
        Raft.FollowedLeader followed = raft == null ? null : raft.followed();
        if (followed == null
                || !followed.leader().equals(from)
                || !followed.term().equals(question.term())
                || world.random.nextBoolean()) {
            return false;
        }
        Message yes = new Message.Appended(
                question.term(), 0, question.round(), new Message.ReplicaState(followed.generation(), true));
        world.send(this, from, yes, List.of());
        return true;
    }

    private void execute(Effect effect, long first, List<Long> ids) {
        switch (effect) {
            case Effect.Persist persist -> persist(persist, first, ids);
            case Effect.Send(String to, Message message) -> world.send(this, to, message, idsOf(message));
            case Effect.Commit(long upTo) -> {
                for (long index = applied + 1; index <= upTo; index++) {
                    world.checkApplied(this, index, log.get(index));
                }
                applied = Math.max(applied, upTo);
            }
            case Effect.Readable(long index, List<Long> tokens) ->
                tokens.forEach(token -> world.checkReadIndex(this, token, index));
            case Effect.StartStateTransfer(String from, LogPosition upTo, boolean _) -> transferState(from, upTo);
            case Effect.LeaderChanged(String peer, Term term) -> world.checkSingleLeader(this, peer, term);
            case Effect.ReadsFailed _, Effect.Refused _ -> {}
        }
    }

    private List<Long> idsOf(Message message) {
        List<Long> ids = new ArrayList<>();
        if (message instanceof Message.Append append) {
            for (long index = append.previous().index() + 1; index <= append.last(); index++) {
                ids.add(log.get(index).id());
            }
        }
        return ids;
    }

    private void persist(Effect.Persist persist, long first, List<Long> ids) {
        List<Long> written = new ArrayList<>();
        if (persist.truncateFrom() > 0) {
            log.tailMap(persist.truncateFrom(), true).clear();
        }
        for (int i = 0; i < persist.entries().size(); i++) {
            long index = persist.first() + i;
            Entry entry = persist.entries().get(i);
            long id = entry.bytes() == 0 ? 0 : ids.get((int) (index - first));
            written.add(id);
            log.put(index, new SimDisk.DiskEntry(entry, id));
            world.checkLogMatching(this, new LogPosition(index, entry.term()), id);
        }
        Write write = new Write(persist, written);
        // capture now: when the write completes, the applied index may refer to a different log
        long appliedNow = Math.min(applied, persist.first() - 1);
        writes.add(write);
        if (persist.vote() != null && world.mayCrashAfterAVote()) {
            int voter = incarnation;
            world.after(1 + world.random.nextInt(10), () -> {
                if (voter == incarnation) {
                    crash();
                    world.after(1 + world.random.nextInt(10), this::boot);
                }
            });
        }
        diskIsFreeAt = Math.max(diskIsFreeAt, world.now()) + world.diskMillis();
        int mine = incarnation;
        world.after(diskIsFreeAt - world.now(), () -> {
            if (mine == incarnation) {
                writes.remove();
                disk.write(persist, written, appliedNow);
                handle(new Event.Persisted(persist.number()));
            }
        });
    }

    /** Simulates a state transfer, which completes once the source has applied its log up to the given position. */
    private void transferState(String from, LogPosition upTo) {
        int mine = incarnation;
        world.after(20 + world.random.nextInt(300), () -> {
            if (mine == incarnation && raft != null) {
                if (world.replica(from).applied >= upTo.index()) {
                    applied = Math.max(applied, upTo.index());
                    handle(new Event.StateTransferred(upTo));
                } else {
                    transferState(from, upTo);
                }
            }
        });
    }

    /** Whether the disk has the entry, or a later ring removed this replica. */
    boolean holdsOrWasRemoved(long index, Term ofEntry) {
        return disk.holds(index, ofEntry) || (!isMember() && members.epoch() > ofEntry.epoch());
    }

    long applied() {
        return applied;
    }
}
