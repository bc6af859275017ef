package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupCopy;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.proto.raft.GroupPlace;
import io.kvcluster.proto.raft.GroupRejected;
import io.kvcluster.proto.raft.GroupReplica;
import io.kvcluster.proto.raft.GroupTerm;
import io.kvcluster.proto.raft.GroupVote;
import io.kvcluster.raft.Evidence;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts Raft messages to and from protobuf. Entries have the same encoding on the wire and in the log. */
final class RaftCodec {
    private static final int TERM = ProtoFields.message(GroupMessage.TERM_FIELD_NUMBER);

    private RaftCodec() {}

    static GroupTerm encode(Term term) {
        return GroupTerm.newBuilder()
                .setRing(term.epoch())
                .setElection(term.election())
                .build();
    }

    static Term decode(GroupTerm term) {
        return new Term(term.getRing(), term.getElection());
    }

    static GroupPlace encode(LogPosition place) {
        return GroupPlace.newBuilder()
                .setIndex(place.index())
                .setTerm(encode(place.term()))
                .build();
    }

    static LogPosition decode(GroupPlace place) {
        return new LogPosition(place.getIndex(), decode(place.getTerm()));
    }

    private static GroupVote vote(boolean granted, Evidence evidence) {
        return GroupVote.newBuilder()
                .setGranted(granted)
                .setWhole(evidence == Evidence.COMPLETE)
                .setLossAccepted(evidence == Evidence.LOSS_ACCEPTED)
                .build();
    }

    private static Evidence evidence(GroupVote vote) {
        if (vote.getWhole()) {
            return Evidence.COMPLETE;
        }
        return vote.getLossAccepted() ? Evidence.LOSS_ACCEPTED : Evidence.NONE;
    }

    static GroupReplica encode(Message.ReplicaState replica) {
        return GroupReplica.newBuilder()
                .setLife(replica.generation())
                .setWhole(replica.complete())
                .setRestoring(replica.restoring())
                .build();
    }

    static Message.ReplicaState decode(GroupReplica replica) {
        return new Message.ReplicaState(replica.getLife(), replica.getWhole(), replica.getRestoring());
    }

    /** @param entries the encoded entries, if the message is an append */
    static ByteString encode(Message message, List<ByteString> entries) {
        return switch (message) {
            case Message.Append append -> AppendCodec.encode(append, entries);
            case Message.Appended appended -> AppendCodec.encode(appended);
            default -> built(message).toByteString();
        };
    }

    private static GroupMessage built(Message message) {
        GroupMessage.Builder into = GroupMessage.newBuilder().setTerm(encode(message.term()));
        switch (message) {
            case Message.PreVote request -> into.setPreVote(encode(request.last()));
            case Message.PreVoteResponse response ->
                into.setPreVoteAnswer(vote(response.granted(), response.evidence()));
            case Message.Vote request -> into.setVote(encode(request.last()));
            case Message.VoteResponse response -> into.setVoteAnswer(vote(response.granted(), response.evidence()));
            // Sent as a heartbeat after position 0, to which every release responds with a match index of 0.
            case Message.ConfirmLeader request ->
                into.setAppend(GroupAppend.newBuilder()
                        .setPrevious(encode(LogPosition.START))
                        .setRound(request.round())
                        .setEverywhere(request.minMatchIndex()));
            case Message.Rejected rejected ->
                into.setRejected(GroupRejected.newBuilder()
                        .setAt(rejected.previousIndex())
                        .setThere(encode(rejected.conflict()))
                        .setLast(rejected.last())
                        .setRound(rejected.round())
                        .setReplica(encode(rejected.replica())));
            case Message.StateTransfer copy ->
                into.setCopy(GroupCopy.newBuilder()
                        .setUpTo(encode(copy.upTo()))
                        .setRound(copy.round())
                        .setMaySkip(copy.maySkip()));
            case Message.TimeoutNow _ -> into.setTakeOver(true);
            case Message.StaleTerm _ -> into.setOutdated(true);
            case Message.Append _, Message.Appended _ ->
                throw new IllegalArgumentException("must be encoded by AppendCodec: " + message);
        }
        return into.build();
    }

    /** Returns null for a message type that this release does not know. */
    static @Nullable Message decode(ByteString message, AppendCodec.Entries entries) throws MalformedMessageException {
        try {
            CodedInputStream in = message.newCodedInput();
            in.enableAliasing(true);
            if (in.readTag() == TERM) {
                Term term = ProtoFields.term(in);
                int kind = in.readTag();
                if (kind == AppendCodec.APPEND) {
                    return AppendCodec.append(term, in, entries);
                }
                if (kind == AppendCodec.APPENDED) {
                    return AppendCodec.appended(term, in);
                }
            }
            return decode(GroupMessage.parseFrom(message));
        } catch (IOException bad) {
            throw new MalformedMessageException(
                    "Raft message of " + message.size() + " bytes: " + bad.getMessage(), bad);
        }
    }

    private static @Nullable Message decode(GroupMessage message) {
        Term term = decode(message.getTerm());
        return switch (message.getKindCase()) {
            case PRE_VOTE -> new Message.PreVote(term, decode(message.getPreVote()));
            case PRE_VOTE_ANSWER ->
                new Message.PreVoteResponse(
                        term, message.getPreVoteAnswer().getGranted(), evidence(message.getPreVoteAnswer()));
            case VOTE -> new Message.Vote(term, decode(message.getVote()));
            case VOTE_ANSWER ->
                new Message.VoteResponse(term, message.getVoteAnswer().getGranted(), evidence(message.getVoteAnswer()));
            case REJECTED -> {
                GroupRejected rejected = message.getRejected();
                yield new Message.Rejected(
                        term,
                        rejected.getAt(),
                        decode(rejected.getThere()),
                        rejected.getLast(),
                        rejected.getRound(),
                        decode(rejected.getReplica()));
            }
            case COPY ->
                new Message.StateTransfer(
                        term,
                        decode(message.getCopy().getUpTo()),
                        message.getCopy().getRound(),
                        message.getCopy().getMaySkip());
            case TAKE_OVER -> new Message.TimeoutNow(term);
            case OUTDATED -> new Message.StaleTerm(term);
            case KIND_NOT_SET, APPEND, APPENDED ->
                null; // an append or its response without a leading term, which no release sends
        };
    }
}
