package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.WriteRequest;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.proto.raft.GroupPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

    private final Outbox outbox = new Outbox(1_000, 64 << 20);

    @Test
    void aSmallMessageWaitsForAtMostOneLargeOne() {
        for (int id = 1; id <= 4; id++) {
            write(id, LARGE);
        }
        assertThat(nextFrame()).containsExactly(1L);
        write(5, ByteString.EMPTY);
        assertThat(nextFrame()).containsExactly(5L);
        write(6, ByteString.EMPTY);
        write(7, ByteString.EMPTY);

        assertThat(rest()).containsSubsequence(6L, 7L, 3L).containsSubsequence(2L, 3L, 4L);
    }

    @Test
    void aLargeMessageNeverOvertakesASmallOne() {
        for (long id = 0; id < 12; id += 3) {
            write(id, ByteString.EMPTY);
            assertThat(nextFrame()).containsExactly(id);
            write(id + 1, ByteString.EMPTY);
            write(id + 2, LARGE);

            assertThat(rest()).containsExactly(id + 1, id + 2);
        }
    }

    @Test
    void smallMessagesDoNotStarveLargeOnes() {
        write(1, LARGE);
        raft(2, 0, LARGE);
        List<Long> sent = new ArrayList<>();
        for (int id = 10; id < 14; id++) {
            write(id, ByteString.EMPTY);
            sent.addAll(nextFrame());
        }

        assertThat(sent).contains(1L, 2L);
    }

    @Test
    void theAppendsOfOneRaftGroupKeepTheirOrder() {
        raft(1, 7, ByteString.EMPTY);
        raft(2, 7, LARGE);
        raft(3, 7, LARGE);
        raft(4, 7, heartbeatAfter(2));
        raft(5, 8, ByteString.EMPTY);

        assertThat(rest()).containsSubsequence(1L, 2L, 3L, 4L).containsSubsequence(5L, 3L);
        assertThat(outbox.depth()).isZero();
    }

    @Test
    void leadershipChecksAndVotesOvertakeTheLargeAppendsOfTheirGroup() {
        raft(1, 7, LARGE);
        raft(2, 7, LARGE);
        raft(3, 7, heartbeatAfter(0));
        raft(
                4,
                7,
                GroupMessage.newBuilder()
                        .setVote(GroupPlace.newBuilder().setIndex(2))
                        .build()
                        .toByteString());

        assertThat(rest()).containsSubsequence(3L, 4L, 2L);
    }

    private static ByteString heartbeatAfter(long index) {
        return GroupMessage.newBuilder()
                .setAppend(GroupAppend.newBuilder()
                        .setPrevious(GroupPlace.newBuilder().setIndex(index)))
                .build()
                .toByteString();
    }

    private void write(long id, ByteString record) {
        outbox.add(new OutgoingMessage(PeerMessage.newBuilder()
                .setId(id)
                .setWriteRequest(WriteRequest.newBuilder().setRecord(record))
                .build()));
    }

    private void raft(long id, int partition, ByteString body) {
        outbox.add(new OutgoingMessage(PeerMessage.newBuilder()
                .setId(id)
                .setPartition(partition)
                .setGroupMessage(body)
                .build()));
    }

    private List<Long> nextFrame() {
        PeerFrame.Builder frame = PeerFrame.newBuilder();
        outbox.drainTo(frame, 1 << 20);
        return frame.getMessagesList().stream().map(PeerMessage::getId).toList();
    }

    private List<Long> rest() {
        return Stream.generate(this::nextFrame)
                .takeWhile(ids -> !ids.isEmpty())
                .flatMap(List::stream)
                .toList();
    }
}
