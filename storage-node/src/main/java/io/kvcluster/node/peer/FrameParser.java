package io.kvcluster.node.peer;

import com.google.protobuf.AbstractParser;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.io.IOException;

/**
 * Parses the same input as the generated {@link PeerFrame} parser, but reuses one {@link PeerMessage} builder per thread
 * to reduce allocation.
 */
final class FrameParser extends AbstractParser<PeerFrame> {
    /** Not shared with {@link PeerMessageBuilders}: parsing leaves nested body builders behind, which are slow to clear. */
    private static final ThreadLocal<PeerMessage.Builder> BUILDER = ThreadLocal.withInitial(PeerMessage::newBuilder);

    private static final int HLC = PeerFrame.HLC_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int HELLO = PeerFrame.HELLO_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int RENEWAL_STEP = PeerFrame.RENEWAL_STEP_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;
    private static final int MESSAGE = PeerFrame.MESSAGES_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    @Override
    public PeerFrame parsePartialFrom(CodedInputStream in, ExtensionRegistryLite extensions)
            throws InvalidProtocolBufferException {
        PeerFrame.Builder frame = PeerFrame.newBuilder();
        try {
            boolean more = true;
            for (int tag = in.readTag(); tag != 0; tag = more ? in.readTag() : 0) {
                switch (tag) {
                    case HLC -> frame.setHlc(in.readFixed64());
                    case HELLO -> in.readMessage(frame.getHelloBuilder(), extensions);
                    case RENEWAL_STEP -> frame.setRenewalStepValue(in.readEnum());
                    case MESSAGE -> {
                        PeerMessage.Builder message = BUILDER.get().clear();
                        in.readMessage(message, extensions);
                        frame.addMessages(message.buildPartial());
                    }
                    default -> more = in.skipField(tag); // A field of a newer release; false on a stray end-group tag.
                }
            }
        } catch (InvalidProtocolBufferException bad) {
            throw bad;
        } catch (IOException bad) {
            throw new InvalidProtocolBufferException(bad);
        }
        return frame.buildPartial();
    }
}
