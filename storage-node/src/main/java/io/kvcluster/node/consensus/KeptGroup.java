package io.kvcluster.node.consensus;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Place;
import io.kvcluster.raft.Stored;
import io.kvcluster.raft.Term;
import io.kvcluster.raft.VoterHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The persisted state from which a group is reopened. */
record KeptGroup(Stored stored, GroupState state, List<HeldEntry> entries) {
    /** Added to the election number to skip every term in which a lost vote may have been cast. */
    private static final long LOST_ELECTIONS = 1 << 20;

    static final KeptGroup NOTHING = new KeptGroup(Stored.NOTHING, GroupState.getDefaultInstance(), List.of());

    /** Includes the entries before the first damaged one. */
    static KeptGroup of(RaftLog.Kept<HeldEntry> kept) throws UnreadableException {
        byte[] bytes = kept.state();
        if (bytes == null) {
            return NOTHING;
        }
        try {
            return of(GroupState.parseFrom(bytes), kept.entries());
        } catch (InvalidProtocolBufferException bad) {
            throw new UnreadableException("Raft state: " + bad.getMessage(), bad);
        }
    }

    /**
     * The ring epoch of the persisted term. Without readable state, returns the maximum, so that the state never counts
     * as older than the replica.
     */
    static long ring(RaftLog.Kept<HeldEntry> kept) {
        byte[] bytes = kept.state();
        try {
            return bytes == null
                    ? Long.MAX_VALUE
                    : GroupState.parseFrom(bytes).getTerm().getRing();
        } catch (InvalidProtocolBufferException bad) {
            return Long.MAX_VALUE;
        }
    }

    private static KeptGroup of(GroupState state, List<HeldEntry> entries) {
        Place start = GroupCodec.decode(state.getStart());
        Stored stored = new Stored(
                GroupCodec.decode(state.getTerm()),
                state.getVote().isEmpty() ? null : state.getVote(),
                GroupCodec.decode(state.getReplica()),
                history(state),
                start,
                entries.stream().map(entry -> entry.entry).toList(),
                start.index());
        return new KeptGroup(stored, state, entries);
    }

    private static VoterHistory history(GroupState state) {
        Map<String, Term> lastVotes = new HashMap<>();
        state.getLastVotesMap().forEach((member, term) -> lastVotes.put(member, GroupCodec.decode(term)));
        return new VoterHistory(
                state.getLossEpoch(),
                state.hasHeldUpTo() ? GroupCodec.decode(state.getHeldUpTo()) : null,
                GroupCodec.decode(state.hasVotesUnknownUpTo() ? state.getVotesUnknownUpTo() : state.getTerm()),
                lastVotes);
    }

    /** @param released see {@link #released} */
    static GroupState state(Effect.Persist persist, long released) {
        GroupState.Builder state = GroupState.newBuilder()
                .setTerm(GroupCodec.encode(persist.term()))
                .setReplica(GroupCodec.encode(persist.replica()))
                .setStart(GroupCodec.encode(persist.start()))
                .setReleased(released)
                .setLossEpoch(persist.history().lossEpoch())
                .setVotesUnknownUpTo(GroupCodec.encode(persist.history().unknownUpTo()));
        persist.history().lastVotes().forEach((member, term) -> state.putLastVotes(member, GroupCodec.encode(term)));
        Place held = persist.history().heldUpTo();
        if (held != null) {
            state.setHeldUpTo(GroupCodec.encode(held));
        }
        if (persist.vote() != null) {
            state.setVote(persist.vote());
        }
        return state.build();
    }

    /**
     * The index of the last stored entry that released a key. Entries of released keys up to this index <b>must not</b>
     * be applied again, because quorum writes may have changed those keys since.
     */
    long released() {
        return state.getReleased();
    }

    /**
     * The state of a replica that lost entries but kept its term, vote and records. It knows how far its log reached,
     * so its vote still proves that a candidate with such a log is up to date.
     *
     * @param found the log contents from which this state was read
     * @param epoch the current ring epoch
     */
    KeptGroup withDamagedEntries(RaftLog.Kept<HeldEntry> found, long epoch) {
        GroupState.Builder next =
                incomplete(state.toBuilder(), state.getReplica().getLife() + 1, epoch);
        Place before = stored.history().heldUpTo();
        if (state.getReplica().getWhole() || before != null) {
            HeldEntry last = found.lastEntry();
            Place held = new Place(found.last(), last == null ? stored.term() : last.entry.term());
            next.setHeldUpTo(GroupCodec.encode(before == null || held.isUpToDateWith(before) ? held : before));
        }
        // Entries before a release must not be applied again without it.
        if (released() > last()) {
            return of(
                    next.setStart(GroupCodec.encode(Place.START))
                            .clearReleased()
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
    KeptGroup withUnknownLoss(long groupEpoch, long epoch, long nowMillis) {
        Term term = new Term(
                Math.max(stored.term().ring(), groupEpoch),
                Math.max(stored.term().election() + LOST_ELECTIONS, nowMillis));
        GroupState.Builder next = GroupState.newBuilder()
                .setTerm(GroupCodec.encode(term))
                .setVotesUnknownUpTo(GroupCodec.encode(term))
                .setStart(GroupCodec.encode(Place.START));
        return of(
                incomplete(next, Math.max(state.getReplica().getLife() + 1, nowMillis), epoch)
                        .build(),
                List.of());
    }

    private static GroupState.Builder incomplete(GroupState.Builder state, long life, long epoch) {
        return state.setReplica(GroupCodec.encode(new Message.Replica(life, false)))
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
