package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerValueDecoderTest {
    private static final Dot DOT = new Dot(5, new Actor(1, 1));
    private static final KeyRecord RECORD =
            new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.value(DOT, new byte[] {1, 2, 3})), Context.of(DOT));

    @Test
    void bytesWithAnArrayOfTheirOwnAreNotCopied() {
        byte[] own = {1, 2, 3};
        ByteString whole = UnsafeByteOperations.unsafeWrap(own);

        assertThat(PeerValueDecoder.bytes(whole)).isSameAs(own);
        assertThat(PeerValueDecoder.bytes(whole.substring(1))).containsExactly(2, 3);
        assertThat(PeerValueDecoder.bytes(ByteString.EMPTY)).isEmpty();
    }

    @Test
    void aRecordIsDecodedAtAnyOffsetAndFromFragments() throws MalformedMessageException {
        byte[] encoded = RecordCodec.encode(RECORD);
        ByteString padding = ByteString.copyFrom(new byte[200]);
        ByteString amid = padding.concat(ByteString.copyFrom(encoded)).concat(padding);
        ByteString inOneArray = ByteString.copyFrom(amid.toByteArray()).substring(200, 200 + encoded.length);
        ByteString inPieces =
                ByteString.copyFrom(encoded, 0, 9).concat(ByteString.copyFrom(encoded, 9, encoded.length - 9));

        assertThat(PeerValueDecoder.record(inOneArray)).isEqualTo(RECORD);
        assertThat(PeerValueDecoder.record(inOneArray).siblings().getFirst().value())
                .containsExactly(1, 2, 3);
        assertThat(PeerValueDecoder.record(amid.substring(200, 200 + encoded.length)))
                .isEqualTo(RECORD);
        assertThat(PeerValueDecoder.record(inPieces)).isEqualTo(RECORD);
        assertThat(RecordCodec.encode(PeerValueDecoder.record(inOneArray))).isEqualTo(encoded);
    }

    @Test
    void errorOffsetsAreRelativeToTheRecord() {
        byte[] cut = RecordCodec.encode(RECORD);
        ByteString amid = ByteString.copyFrom(cut).concat(ByteString.copyFrom(new byte[1]));

        assertThatThrownBy(() -> PeerValueDecoder.record(
                        ByteString.copyFrom(new byte[3]).concat(amid).substring(3)))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("1 bytes follow the end (byte " + cut.length + ")");
    }
}
