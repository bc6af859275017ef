package io.kvcluster.node.consensus;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.PersistentState;
import io.kvcluster.raft.Term;
import io.kvcluster.raft.VoterHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The persisted state from which a group is reopened. */
record PersistedGroup(PersistentState stored, GroupState state, List<RaftEntry> entries) {
    /** Added to the election number to skip every term in which a lost vote may have been cast. */
    private static final long LOST_ELECTIONS = 1 << 20;

    /** The entry that stands for all writes of the logs before a handover. */
    static final long HANDOVER_INDEX = 1;

    static final PersistedGroup EMPTY =
            new PersistedGroup(PersistentState.EMPTY, GroupState.getDefaultInstance(), List.of());

    /** Includes the entries before the first damaged one. */
    static PersistedGroup of(RaftLog.Recovered<RaftEntry> kept) throws MalformedMessageException {
        byte[] bytes = kept.state();
        if (bytes == null) {
            return EMPTY;
        }
        try {
            return of(GroupState.parseFrom(bytes), kept.entries());
        } catch (InvalidProtocolBufferException bad) {
            throw new MalformedMessageException("Raft state: " + bad.getMessage(), bad);
        }
    }

    /**
     * The ring epoch of the persisted term. Without readable state, returns the maximum, so that the state never counts
     * as older than the replica.
     */
    static long epochOf(RaftLog.Recovered<RaftEntry> kept) {
        return readableState(kept).map(state -> state.getTerm().getRing()).orElse(Long.MAX_VALUE);
    }

    /** Whether the state belongs to an earlier log with the same head. */
    static boolean isOfOtherLog(RaftLog.Recovered<RaftEntry> kept, long logEpoch) {
        return readableState(kept)
                .filter(state -> state.getLogEpoch() != logEpoch)
                .isPresent();
    }

    private static Optional<GroupState> readableState(RaftLog.Recovered<RaftEntry> kept) {
        byte[] bytes = kept.state();
        try {
            return bytes == null ? Optional.empty() : Optional.of(GroupState.parseFrom(bytes));
        } catch (InvalidProtocolBufferException bad) {
            return Optional.empty();
        }
    }

    private static PersistedGroup of(GroupState state, List<RaftEntry> entries) {
        LogPosition start = RaftCodec.decode(state.getStart());
        PersistentState stored = new PersistentState(
                RaftCodec.decode(state.getTerm()),
                state.getVote().isEmpty() ? null : state.getVote(),
                RaftCodec.decode(state.getReplica()),
                history(state),
                start,
                entries.stream().map(entry -> entry.entry).toList(),
                start.index());
        return new PersistedGroup(stored, state, entries);
    }

    private static VoterHistory history(GroupState state) {
        Map<String, Term> lastVotes = new HashMap<>();
        state.getLastVotesMap().forEach((member, term) -> lastVotes.put(member, RaftCodec.decode(term)));
        return new VoterHistory(
                state.getLossEpoch(),
                state.hasHeldUpTo() ? RaftCodec.decode(state.getHeldUpTo()) : null,
                RaftCodec.decode(state.hasVotesUnknownUpTo() ? state.getVotesUnknownUpTo() : state.getTerm()),
                lastVotes,
                state.getNeededSinceEpoch());
    }

    /** @param before supplies the fields that the Raft core does not know */
    static GroupState state(Effect.Persist persist, GroupState before) {
        GroupState.Builder state = before.toBuilder()
                .clearLastVotes()
                .clearHeldUpTo()
                .clearVote()
                .setTerm(RaftCodec.encode(persist.term()))
                .setReplica(RaftCodec.encode(persist.replica()))
                .setStart(RaftCodec.encode(persist.start()))
                .setLossEpoch(persist.history().lossEpoch())
                .setNeededSinceEpoch(persist.history().neededSince())
                .setVotesUnknownUpTo(RaftCodec.encode(persist.history().unknownUpTo()));
        persist.history().lastVotes().forEach((member, term) -> state.putLastVotes(member, RaftCodec.encode(term)));
        LogPosition held = persist.history().heldUpTo();
        if (held != null) {
            state.setHeldUpTo(RaftCodec.encode(held));
        }
        if (persist.vote() != null) {
            state.setVote(persist.vote());
        }
        return state.build();
    }

    /**
     * The index of the last stored entry that released a key of the partition. Entries of released keys up to this index <b>must not</b>
     * be applied again, because quorum writes may have changed those keys since.
     */
    long released(int partition) {
        return state.getReleasedByPartitionOrDefault(partition, state.getReleased());
    }

    /** The same state for the log with this epoch. */
    PersistedGroup inLog(long epoch) {
        return new PersistedGroup(stored, state.toBuilder().setLogEpoch(epoch).build(), entries);
    }

    /**
     * The state with which a replica starts a log after a handover, once it has stored all writes of the previous logs. They
     * count as a first entry that is already compacted, so every other replica needs a state transfer.
     */
    static PersistedGroup afterHandover(long logEpoch) {
        return of(
                GroupState.newBuilder()
                        .setLogEpoch(logEpoch)
                        .setTerm(RaftCodec.encode(new Term(logEpoch, 0)))
                        .setVotesUnknownUpTo(RaftCodec.encode(Term.NONE))
                        .setReplica(RaftCodec.encode(Message.ReplicaState.INITIAL))
                        .setStart(RaftCodec.encode(handoverEntry(logEpoch)))
                        .build(),
                List.of());
    }

    private static LogPosition handoverEntry(long logEpoch) {
        return new LogPosition(HANDOVER_INDEX, new Term(logEpoch, 0));
    }

    /**
     * The state of a replica that has missed a handover. It lacks only the first entry, so its vote is complete for a candidate
     * that has it, and it may lead after a state transfer.
     */
    static PersistedGroup afterMissedHandover(long logEpoch) {
        return of(
                incomplete(GroupState.newBuilder(), 1, logEpoch)
                        .setLogEpoch(logEpoch)
                        .setTerm(RaftCodec.encode(new Term(logEpoch, 0)))
                        .setVotesUnknownUpTo(RaftCodec.encode(Term.NONE))
                        .setHeldUpTo(RaftCodec.encode(handoverEntry(logEpoch)))
                        .build(),
                List.of());
    }

    /**
     * The state of a replica that lost entries but kept its term, vote and records. It knows how far its log reached,
     * so its vote still proves that a candidate with such a log is up to date.
     *
     * @param found the log contents from which this state was read
     * @param epoch the current ring epoch
     */
    PersistedGroup withDamagedEntries(RaftLog.Recovered<RaftEntry> found, long epoch) {
        GroupState.Builder next =
                incomplete(state.toBuilder(), state.getReplica().getLife() + 1, epoch);
        LogPosition before = stored.history().heldUpTo();
        if (state.getReplica().getWhole() || before != null) {
            RaftEntry last = found.lastEntry();
            LogPosition held = new LogPosition(found.lastIndex(), last == null ? stored.term() : last.entry.term());
            next.setHeldUpTo(RaftCodec.encode(before == null || held.isUpToDateWith(before) ? held : before));
        }
        // Entries before a release must not be applied again without it.
        if (state.getReleased() > last()
                || state.getReleasedByPartitionMap().values().stream().anyMatch(index -> index > last())) {
            return of(
                    next.setStart(RaftCodec.encode(LogPosition.START))
                            .clearReleased()
                            .clearReleasedByPartition()
                            .build(),
                    List.of());
        }
        return of(next.build(), entries);
    }

    /**
     * The state of a replica that may have lost anything, including its latest hard state. The term and data generation
     * also derive from the time, because the surviving state may predate an earlier loss.
     *
     * @param groupEpoch the epoch of the group's membership; the replica may have voted under it since this state was
     *     written
     * @param epoch the current ring epoch
     */
    PersistedGroup withUnknownLoss(long groupEpoch, long epoch, long nowMillis) {
        Term term = new Term(
                Math.max(stored.term().epoch(), groupEpoch),
                Math.max(stored.term().election() + LOST_ELECTIONS, nowMillis));
        GroupState.Builder next = GroupState.newBuilder()
                .setTerm(RaftCodec.encode(term))
                .setVotesUnknownUpTo(RaftCodec.encode(term))
                .setStart(RaftCodec.encode(LogPosition.START));
        return of(
                incomplete(next, Math.max(state.getReplica().getLife() + 1, nowMillis), epoch)
                        .build(),
                List.of());
    }

    private static GroupState.Builder incomplete(GroupState.Builder state, long generation, long epoch) {
        return state.setReplica(RaftCodec.encode(new Message.ReplicaState(generation, false)))
                .setLossEpoch(epoch);
    }

    private long last() {
        return stored.start().index() + entries.size();
    }

    /** A write that replaces the group's log with this state. */
    RaftLog.Write toWrite() {
        return new RaftLog.Write(state.toByteArray(), stored.start().index(), last(), List.of());
    }
}
