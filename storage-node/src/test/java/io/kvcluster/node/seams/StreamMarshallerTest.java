package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.proto.peer.ReadAnswer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamMarshallerTest {
    private static final MethodDescriptor<PeerFrame, PeerFrame> METHOD =
            StreamMarshaller.of(PeerServiceGrpc.getConnectMethod());

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1_000, 65_000, 66_000, 1_000_000})
    void aMessageOfAnySizeRoundTrips(int bytes) throws IOException {
        PeerFrame frame = frame(bytes);
        InputStream sent = METHOD.streamRequest(frame);
        int announced = sent.available();
        ByteArrayOutputStream wire = new ByteArrayOutputStream();
        int drained = ((Drainable) sent).drainTo(wire);

        assertThat(announced).isEqualTo(frame.getSerializedSize()).isEqualTo(drained);
        assertThat(wire.toByteArray()).isEqualTo(frame.toByteArray());
        assertThat(sent.available()).isZero();
        assertThat(METHOD.parseRequest(new ByteArrayInputStream(wire.toByteArray())))
                .isEqualTo(frame);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 66_000})
    void theStreamCanBeDrainedAfterAPartialRead(int bytes) throws IOException {
        PeerFrame frame = frame(bytes);
        InputStream sent = METHOD.streamResponse(frame);
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        int first = sent.read();
        ((Drainable) sent).drainTo(rest);

        assertThat(first).isEqualTo(frame.toByteArray()[0] & 0xff);
        assertThat(rest.size()).isEqualTo(frame.getSerializedSize() - 1);
    }

    private static PeerFrame frame(int bytes) {
        byte[] record = new byte[bytes];
        Arrays.fill(record, (byte) 7);
        return PeerFrame.newBuilder()
                .setHlc(9)
                .addMessages(PeerMessage.newBuilder()
                        .setId(1)
                        .setReadAnswer(ReadAnswer.newBuilder().setRecord(ByteString.copyFrom(record))))
                .build();
    }
}
