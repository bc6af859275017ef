package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** One replica whose peers are played by the test. Its disk writes complete at once, unless the disk is stalled. */
final class ScriptedReplica {
    static final RaftMembers THREE = new RaftMembers(1, VoterSet.of("a", "b", "c"));
    static final RaftConfig CONFIG = Transcript.CONFIG;
    static final int ELECTION_TICKS = CONFIG.electionTimeoutTicks();

    /** The effects of one or more steps. */
    record Output(List<Effect> effects) {
        <E extends Effect> List<E> all(Class<E> type) {
            return effects.stream().filter(type::isInstance).map(type::cast).toList();
        }

        <M extends Message> List<M> sentTo(String peer, Class<M> type) {
            return all(Effect.Send.class).stream()
                    .filter(send -> send.to().equals(peer) && type.isInstance(send.message()))
                    .map(send -> type.cast(send.message()))
                    .toList();
        }

        List<String> recipientsOf(Class<? extends Message> type) {
            return all(Effect.Send.class).stream()
                    .filter(send -> type.isInstance(send.message()))
                    .map(Effect.Send::to)
                    .toList();
        }
    }

    final Raft raft;
    private final String self;
    private final RaftMembers members;
    private final ArrayDeque<Effect.Persist> writes = new ArrayDeque<>();
    private final SimDisk disk;
    private boolean diskStalled;

    ScriptedReplica(String self, RaftMembers members) {
        this(self, members, PersistentState.EMPTY);
    }

    ScriptedReplica(String self, RaftMembers members, PersistentState stored) {
        this.raft = new Raft(self, CONFIG, new Random(1), members, stored);
        this.self = self;
        this.members = members;
        this.disk = SimDisk.with(stored);
    }

    /** Returns the members of {@link #THREE} with another commit quorum. */
    static RaftMembers withCommitQuorum(int quorum, String... lost) {
        return new RaftMembers(1, new VoterSet(List.of("a", "b", "c"), quorum, Set.of(lost)));
    }

    /** Returns a term of the first ring. */
    static Term term(long election) {
        return new Term(1, election);
    }

    static LogPosition position(long index, long election) {
        return new LogPosition(index, term(election));
    }

    /** Returns one small entry for each of these terms. */
    static List<Entry> entries(long... elections) {
        List<Entry> entries = new ArrayList<>();
        for (long election : elections) {
            entries.add(new Entry(term(election), 1));
        }
        return entries;
    }

    /** Returns the state of a complete replica with this log, of which nothing is known to be committed. */
    static PersistentState stored(Term term, List<Entry> log) {
        return stored(term, log, Message.ReplicaState.INITIAL, VoterHistory.EMPTY);
    }

    static PersistentState stored(Term term, List<Entry> log, Message.ReplicaState replica, VoterHistory history) {
        return new PersistentState(term, null, replica, history, LogPosition.START, log, 0);
    }

    /** Returns a leader whose first entry every member has acknowledged. */
    static ScriptedReplica leader(String self, RaftMembers members) {
        return new ScriptedReplica(self, members).elect().acknowledgedByAll();
    }

    ScriptedReplica elect() {
        campaign(Evidence.COMPLETE, peers());
        assertThat(leads()).as("%s leads", raft).isTrue();
        return this;
    }

    /** Starts an election in which these voters grant their pre-votes and votes. */
    void campaign(Evidence evidence, String... voters) {
        Term next = new Term(members.epoch(), raft.term().election() + 1);
        step(new Event.Campaign());
        for (String voter : voters) {
            receive(voter, new Message.PreVoteResponse(next, true, evidence));
        }
        for (String voter : voters) {
            receive(voter, new Message.VoteResponse(next, true, evidence));
        }
    }

    ScriptedReplica acknowledgedByAll() {
        acknowledge(peers());
        return this;
    }

    private String[] peers() {
        return members.all().stream().filter(member -> !member.equals(self)).toArray(String[]::new);
    }

    boolean leads() {
        return self.equals(raft.leader());
    }

    Output step(Event event) {
        List<Effect> effects = new ArrayList<>(raft.step(event));
        writes.addAll(new Output(effects).all(Effect.Persist.class));
        if (!diskStalled && !writes.isEmpty()) {
            effects.addAll(completeWrite().effects());
        }
        return new Output(effects);
    }

    void stallDisk() {
        diskStalled = true;
    }

    /** Completes the oldest write. */
    Output completeWrite() {
        Effect.Persist write = writes.remove();
        disk.write(write, Collections.nCopies(write.entries().size(), 0L), 0);
        return step(new Event.Persisted(write.number()));
    }

    /** Returns this replica after a crash, with the writes that it had completed. */
    ScriptedReplica restartedWith(RaftMembers next) {
        return new ScriptedReplica(self, next, disk.stored());
    }

    Output receive(String from, Message message) {
        return step(new Event.Received(from, message));
    }

    Output propose(Integer... sizes) {
        return step(new Event.Propose(List.of(sizes)));
    }

    /** These peers report that they have the whole log. */
    Output acknowledge(String... peers) {
        List<Effect> effects = new ArrayList<>();
        for (String peer : peers) {
            effects.addAll(acknowledge(peer, raft.last().index(), Message.ReplicaState.INITIAL)
                    .effects());
        }
        return new Output(effects);
    }

    Output acknowledge(String peer, long match, Message.ReplicaState replica) {
        return receive(peer, new Message.Appended(raft.term(), match, 0, replica));
    }

    /** After each tick, the responding peers acknowledge the whole log. */
    Output ticks(int count, String... responding) {
        List<Effect> effects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            effects.addAll(step(new Event.Tick()).effects());
            effects.addAll(acknowledge(responding).effects());
        }
        return new Output(effects);
    }
}
