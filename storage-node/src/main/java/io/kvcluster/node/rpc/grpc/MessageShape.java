package io.kvcluster.node.rpc.grpc;

import com.google.common.io.ByteStreams;
import com.google.common.io.CountingInputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures a protobuf message without decoding it. Its length does not bound its memory: a field of two bytes can become an
 * object, and gzip expands up to a thousandfold.
 */
final class MessageShape {
    /** Exceeds the fields of the largest batch, and of the largest session message of any Java client. */
    static final int MAX_OBJECT_BYTES = 5 << 20;

    private static final int FIELD_BYTES = 16;
    private static final int MESSAGE_BYTES = 64;
    private static final int UNKNOWN_FIELD_BYTES = 256;
    private static final int MAX_DEPTH = 100;

    private long length;
    private long objectBytes;

    private MessageShape() {}

    /** Stops at malformed input, where the parser will fail, and soon after {@code maxLength} or {@link #MAX_OBJECT_BYTES}. */
    static MessageShape of(Descriptor type, ByteString message, boolean compressed, int maxLength) {
        MessageShape shape = new MessageShape();
        if (!compressed) {
            shape.length = message.size();
            shape.scan(type, message.newCodedInput());
            return shape;
        }
        try (CountingInputStream inflated =
                new CountingInputStream(ByteStreams.limit(new GZIPInputStream(message.newInput()), maxLength + 1L))) {
            shape.scan(type, CodedInputStream.newInstance(inflated));
            shape.length = inflated.getCount();
        } catch (IOException notGzip) {
            shape.length = message.size();
        }
        return shape;
    }

    /** The uncompressed length. */
    long length() {
        return length;
    }

    /** The heap that the decoded message takes besides its strings and bytes. */
    long objectBytes() {
        return objectBytes;
    }

    private void scan(Descriptor type, CodedInputStream in) {
        try {
            scanFields(type, in, 0);
        } catch (IOException malformed) {
            // The parser reports it.
        }
    }

    /** @param type null within a group, which no request has */
    private void scanFields(@Nullable Descriptor type, CodedInputStream in, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("the message is nested too deeply");
        }
        while (objectBytes <= MAX_OBJECT_BYTES) {
            int tag = in.readTag();
            int wireType = WireFormat.getTagWireType(tag);
            if (tag == 0 || wireType == WireFormat.WIRETYPE_END_GROUP) {
                return;
            }
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                objectBytes += UNKNOWN_FIELD_BYTES;
                scanFields(null, in, depth + 1);
            } else if (delimited && field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                objectBytes += MESSAGE_BYTES;
                int outer = in.pushLimit(in.readRawVarint32());
                scanFields(field.getMessageType(), in, depth + 1);
                in.popLimit(outer);
            } else if (delimited && field != null && field.isPackable()) {
                int elements = in.readRawVarint32();
                objectBytes += Integer.toUnsignedLong(elements) * FIELD_BYTES;
                in.skipRawBytes(elements);
            } else {
                objectBytes += field != null && field.getLiteType().getWireType() == wireType
                        ? FIELD_BYTES
                        : UNKNOWN_FIELD_BYTES;
                in.skipField(tag);
            }
        }
    }
}
