package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupAppended;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.proto.raft.GroupPlace;
import io.kvcluster.proto.raft.GroupReplica;
import io.kvcluster.proto.raft.GroupTerm;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Evidence;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The hand-written codec must use the same wire format as the generated protobuf classes, which other releases use. */
class RaftCodecTest {
    private static final Term TERM = new Term(7, 3);
    private static final LogPosition POSITION = new LogPosition(300, new Term(6, 1));
    private static final Message.ReplicaState REPLICA = new Message.ReplicaState(2, false);

    private final SplittableRandom random = new SplittableRandom(1);

    /** Returns a number of random varint length. It is often 0, which protobuf omits. */
    private long number() {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(1, 64);
    }

    private Term term() {
        return new Term(number(), number());
    }

    private static List<Entry> entries(List<ByteString> sent) {
        return sent.stream().map(entry -> new Entry(TERM, entry.size())).toList();
    }

    private static Message decoded(ByteString bytes) throws MalformedMessageException {
        return RaftCodec.decode(bytes, (_, sent) -> entries(sent));
    }

    private static GroupTerm generated(Term term) {
        return GroupTerm.newBuilder()
                .setRing(term.epoch())
                .setElection(term.election())
                .build();
    }

    private static GroupMessage generated(Message.Append append, List<ByteString> entries) {
        return GroupMessage.newBuilder()
                .setTerm(generated(append.term()))
                .setAppend(GroupAppend.newBuilder()
                        .setPrevious(GroupPlace.newBuilder()
                                .setIndex(append.previous().index())
                                .setTerm(generated(append.previous().term())))
                        .addAllEntries(entries)
                        .setCommit(append.commit())
                        .setRound(append.round())
                        .setHeals(append.restoredGeneration())
                        .setEverywhere(append.minMatchIndex()))
                .build();
    }

    @Test
    void anAppendMatchesTheGeneratedEncoding() throws Exception {
        for (int i = 0; i < 2_000; i++) {
            List<ByteString> sent = new ArrayList<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                sent.add(ByteString.copyFrom(new byte[random.nextInt(300)]));
            }
            Message.Append append = new Message.Append(
                    term(), new LogPosition(number(), term()), entries(sent), number(), number(), number(), number());
            GroupMessage generated = generated(append, sent);
            ByteString written = RaftCodec.encode(append, sent);
            assertThat(GroupMessage.parseFrom(written)).isEqualTo(generated);
            assertThat(decoded(written)).isEqualTo(append);
            assertThat(decoded(generated.toByteString())).isEqualTo(append);
        }
    }

    @Test
    void anAppendResponseMatchesTheGeneratedEncoding() throws Exception {
        for (int i = 0; i < 2_000; i++) {
            Message.ReplicaState replica = new Message.ReplicaState(number(), random.nextBoolean());
            Message.Appended appended = new Message.Appended(term(), number(), number(), replica);
            GroupMessage generated = GroupMessage.newBuilder()
                    .setTerm(generated(appended.term()))
                    .setAppended(GroupAppended.newBuilder()
                            .setMatch(appended.match())
                            .setRound(appended.round())
                            .setReplica(GroupReplica.newBuilder()
                                    .setLife(replica.generation())
                                    .setWhole(replica.complete())))
                    .build();
            ByteString written = RaftCodec.encode(appended, List.of());
            assertThat(written).isEqualTo(generated.toByteString());
            assertThat(decoded(written)).isEqualTo(appended);
        }
    }

    @Test
    void allOtherMessagesRoundTrip() throws Exception {
        for (Message message : List.of(
                new Message.PreVote(TERM, POSITION),
                new Message.PreVoteResponse(TERM, true, Evidence.NONE),
                new Message.PreVoteResponse(TERM, true, Evidence.LOSS_ACCEPTED),
                new Message.Vote(TERM, POSITION),
                new Message.VoteResponse(TERM, false, Evidence.COMPLETE),
                new Message.Rejected(TERM, 9, POSITION, 12, 4, REPLICA),
                new Message.StateTransfer(TERM, POSITION, 5, true),
                new Message.TimeoutNow(TERM),
                new Message.StaleTerm(TERM))) {
            assertThat(decoded(RaftCodec.encode(message, List.of()))).isEqualTo(message);
        }
    }

    @Test
    void aReadIndexRequestIsEncodedAsAnEmptyAppendAtTheLogStart() throws Exception {
        assertThat(decoded(RaftCodec.encode(new Message.ConfirmLeader(TERM, 8, 5), List.of())))
                .isEqualTo(new Message.Append(TERM, LogPosition.START, List.of(), 0, 8, 5, 0));
    }

    @Test
    void anUnknownMessageDecodesToNullAndATruncatedAppendIsMalformed() throws Exception {
        assertThat(RaftCodec.decode(ByteString.EMPTY, (_, sent) -> entries(sent)))
                .isNull();
        List<ByteString> sent = List.of(ByteString.copyFromUtf8("an entry"));
        ByteString whole = RaftCodec.encode(new Message.Append(TERM, POSITION, entries(sent), 1, 2, 3, 4), sent);
        int afterTerm = 2 + generated(TERM).getSerializedSize();
        for (int length = afterTerm + 1; length < whole.size(); length++) {
            ByteString cut = whole.substring(0, length);
            assertThatThrownBy(() -> decoded(cut)).isInstanceOf(MalformedMessageException.class);
        }
    }
}
