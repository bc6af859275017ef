package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.kvcluster.node.seams.StreamMarshaller;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.VersionAnswer;
import io.kvcluster.proto.peer.WriteRequest;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameParserTest {
    private final Parser<PeerFrame> parser = new FrameParser();

    /**
     * Adjacent messages differ in every field, so state that leaks through the shared builder shows in the next
     * message.
     */
    private static PeerFrame frame(int valueBytes) {
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        return PeerFrame.newBuilder()
                .setHlc(7)
                .setHello(Hello.newBuilder().setName("node").setRingEpoch(3))
                .addMessages(PeerMessage.newBuilder()
                        .setId(1)
                        .setEpoch(2)
                        .setPartition(3)
                        .setDeadlineMillis(4)
                        .setTrace(ByteString.copyFromUtf8("trace"))
                        .setWriteRequest(WriteRequest.newBuilder().setRecord(value)))
                .addMessages(PeerMessage.getDefaultInstance())
                .addMessages(PeerMessage.newBuilder()
                        .setReadRequest(ReadRequest.newBuilder().setDigestOnly(true)))
                .addMessages(PeerMessage.newBuilder()
                        .setReadRequest(ReadRequest.newBuilder().setKnown(9)))
                .addMessages(PeerMessage.newBuilder().setId(5).setRefusal(PeerStatus.PEER_OVERLOADED))
                .addMessages(PeerMessage.newBuilder().setVersionAnswer(VersionAnswer.getDefaultInstance()))
                .addMessages(PeerMessage.newBuilder()
                        .setReadAnswer(ReadAnswer.newBuilder().setRecord(value)))
                .build();
    }

    @Test
    void readsWhatTheGeneratedParserReads() throws Exception {
        for (PeerFrame frame : List.of(frame(10), frame(0), PeerFrame.getDefaultInstance(), frame(100_000))) {
            PeerFrame read = parser.parseFrom(frame.toByteArray());
            assertThat(read).isEqualTo(frame);
            assertThat(read.toByteString()).isEqualTo(frame.toByteString());
        }
    }

    /** Each body occurs twice in one message. The second must be merged into the first, as in the generated parser. */
    @Test
    void readsEveryKindOfBody() throws Exception {
        List<Descriptors.FieldDescriptor> bodies =
                PeerMessage.getDescriptor().getOneofs().getFirst().getFields();
        assertThat(bodies).hasSizeGreaterThan(20);
        for (Descriptors.FieldDescriptor body : bodies) {
            int kind = body.getNumber();
            ByteString first = field(kind, field(1_000, ByteString.copyFromUtf8("first")));
            ByteString second = field(kind, field(1_000, ByteString.copyFromUtf8("second")));
            ByteString bytes = field(PeerFrame.MESSAGES_FIELD_NUMBER, first.concat(second));
            PeerFrame expected = PeerFrame.parseFrom(bytes);
            assertThat(expected.getMessages(0).getBodyCase().getNumber()).isEqualTo(kind);
            assertThat(parser.parseFrom(bytes)).isEqualTo(expected);
            assertThat(parser.parseFrom(expected.toByteString())).isEqualTo(expected);
        }
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(content)
                                .build())
                .build()
                .toByteString();
    }

    @Test
    void ignoresUnknownFields() throws Exception {
        UnknownFieldSet.Field later = UnknownFieldSet.Field.newBuilder()
                .addVarint(1)
                .addLengthDelimited(ByteString.copyFromUtf8("later"))
                .addFixed64(2)
                .build();
        PeerFrame frame = frame(10).toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(100, later).build())
                .build();
        assertThat(parser.parseFrom(frame.toByteArray())).isEqualTo(frame(10));
    }

    @Test
    void rejectsInputTruncatedAtAnyOffset() throws Exception {
        PeerFrame frame = frame(10);
        byte[] bytes = frame.toByteArray();
        int refused = 0;
        for (int length = 0; length < bytes.length; length++) {
            ByteString part = ByteString.copyFrom(bytes, 0, length);
            try {
                assertThat(parser.parseFrom(part)).isEqualTo(PeerFrame.parseFrom(part));
            } catch (InvalidProtocolBufferException bad) {
                refused++;
                assertThatThrownBy(() -> PeerFrame.parseFrom(part)).isInstanceOf(InvalidProtocolBufferException.class);
            }
        }
        assertThat(refused).isGreaterThan(bytes.length / 2);
        assertThat(parser.parseFrom(bytes))
                .as("truncated input leaves no state in the parser")
                .isEqualTo(frame);
    }

    /** The sizes are below and above the size of the per-thread read buffer. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 70_000, 1_000_000})
    void framesOfAnySizeRoundTripThroughTheMarshaller(int bytes) {
        MethodDescriptor<PeerFrame, PeerFrame> method = StreamMarshaller.of(PeerServiceGrpc.getConnectMethod(), parser);
        PeerFrame frame = frame(bytes);
        assertThat(method.parseRequest(method.streamRequest(frame))).isEqualTo(frame);
        assertThat(method.parseResponse(new ByteArrayInputStream(frame.toByteArray())))
                .isEqualTo(frame);
        assertThatThrownBy(() -> method.parseRequest(new ByteArrayInputStream(new byte[] {26, 100, 1})))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("failed to parse the protobuf message");
    }
}
