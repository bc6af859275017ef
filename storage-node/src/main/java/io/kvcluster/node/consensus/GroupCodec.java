package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupCopy;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.proto.raft.GroupPlace;
import io.kvcluster.proto.raft.GroupRejected;
import io.kvcluster.proto.raft.GroupReplica;
import io.kvcluster.proto.raft.GroupTerm;
import io.kvcluster.proto.raft.GroupVote;
import io.kvcluster.raft.Evidence;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Place;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts Raft messages to and from protobuf. Entries have the same encoding on the wire and in the log. */
final class GroupCodec {
    private static final int TERM = ProtoFields.message(GroupMessage.TERM_FIELD_NUMBER);

    private GroupCodec() {}

    static GroupTerm encode(Term term) {
        return GroupTerm.newBuilder()
                .setRing(term.ring())
                .setElection(term.election())
                .build();
    }

    static Term decode(GroupTerm term) {
        return new Term(term.getRing(), term.getElection());
    }

    static GroupPlace encode(Place place) {
        return GroupPlace.newBuilder()
                .setIndex(place.index())
                .setTerm(encode(place.term()))
                .build();
    }

    static Place decode(GroupPlace place) {
        return new Place(place.getIndex(), decode(place.getTerm()));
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

    static GroupReplica encode(Message.Replica replica) {
        return GroupReplica.newBuilder()
                .setLife(replica.life())
                .setWhole(replica.whole())
                .build();
    }

    static Message.Replica decode(GroupReplica replica) {
        return new Message.Replica(replica.getLife(), replica.getWhole());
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
            case Message.PreVote question -> into.setPreVote(encode(question.last()));
            case Message.PreVoteAnswer answer -> into.setPreVoteAnswer(vote(answer.granted(), answer.evidence()));
            case Message.Vote question -> into.setVote(encode(question.last()));
            case Message.VoteAnswer answer -> into.setVoteAnswer(vote(answer.granted(), answer.evidence()));
            // Sent as a heartbeat after position 0, to which every release responds with a match index of 0.
            case Message.Confirm question ->
                into.setAppend(GroupAppend.newBuilder()
                        .setPrevious(encode(Place.START))
                        .setRound(question.round())
                        .setEverywhere(question.everywhere()));
            case Message.Rejected rejected ->
                into.setRejected(GroupRejected.newBuilder()
                        .setAt(rejected.at())
                        .setThere(encode(rejected.there()))
                        .setLast(rejected.last())
                        .setRound(rejected.round())
                        .setReplica(encode(rejected.replica())));
            case Message.Copy copy ->
                into.setCopy(GroupCopy.newBuilder().setUpTo(encode(copy.upTo())).setRound(copy.round()));
            case Message.TakeOver _ -> into.setTakeOver(true);
            case Message.Outdated _ -> into.setOutdated(true);
            case Message.Append _, Message.Appended _ ->
                throw new IllegalArgumentException("must be encoded by AppendCodec: " + message);
        }
        return into.build();
    }

    /** Returns null for a message type that this release does not know. */
    static @Nullable Message decode(ByteString message, AppendCodec.Entries entries) throws UnreadableException {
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
            throw new UnreadableException("Raft message of " + message.size() + " bytes: " + bad.getMessage(), bad);
        }
    }

    private static @Nullable Message decode(GroupMessage message) {
        Term term = decode(message.getTerm());
        return switch (message.getKindCase()) {
            case PRE_VOTE -> new Message.PreVote(term, decode(message.getPreVote()));
            case PRE_VOTE_ANSWER ->
                new Message.PreVoteAnswer(
                        term, message.getPreVoteAnswer().getGranted(), evidence(message.getPreVoteAnswer()));
            case VOTE -> new Message.Vote(term, decode(message.getVote()));
            case VOTE_ANSWER ->
                new Message.VoteAnswer(term, message.getVoteAnswer().getGranted(), evidence(message.getVoteAnswer()));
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
                new Message.Copy(
                        term,
                        decode(message.getCopy().getUpTo()),
                        message.getCopy().getRound());
            case TAKE_OVER -> new Message.TakeOver(term);
            case OUTDATED -> new Message.Outdated(term);
            case KIND_NOT_SET, APPEND, APPENDED ->
                null; // an append or its response without a leading term, which no release sends
        };
    }
}
