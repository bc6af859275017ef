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

/** What the disk has of a group when this replica takes part in it again. */
record KeptGroup(Stored stored, GroupState state, List<HeldEntry> entries) {
    /** Past every vote that may be lost with the log. */
    private static final long LOST_ELECTIONS = 1 << 20;

    static final KeptGroup NOTHING = new KeptGroup(Stored.NOTHING, GroupState.getDefaultInstance(), List.of());

    /** With the entries up to the first damaged one. */
    static KeptGroup of(RaftLog.Kept<HeldEntry> kept) throws UnreadableException {
        byte[] bytes = kept.state();
        if (bytes == null) {
            return NOTHING;
        }
        try {
            return of(GroupState.parseFrom(bytes), kept.entries());
        } catch (InvalidProtocolBufferException bad) {
            throw new UnreadableException("the state of a group: " + bad.getMessage(), bad);
        }
    }

    /** The ring under which it was last written; without any, no copy was begun later. */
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

    /** @param released as of {@link #released} */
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
     * Index of the last entry that gave a key back and is in the copy. What the log has of such keys up to there is <b>not</b> to be applied
     * again: quorums may have written them since.
     */
    long released() {
        return state.getReleased();
    }

    /**
     * Of a replica that lost entries but has its term, its vote and its records. It knows how far its log reached, so its vote still proves that
     * a candidate with such a log is up to date.
     *
     * @param found from which this was made
     * @param epoch of the ring in use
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
     * Of a replica that may have lost anything, also its latest state. Term and life are derived from the time as well, because an older state
     * may be all that is left of an earlier loss.
     *
     * @param groupEpoch of the group's members: it may have voted under that ring since this was written
     * @param epoch of the ring in use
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

    /** Replaces what the log holds of the group by this. */
    RaftLog.Write toWrite() {
        return new RaftLog.Write(state.toByteArray(), stored.start().index(), last(), List.of());
    }
}
