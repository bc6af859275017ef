package io.kvcluster.node.seams;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC marshaller for high-volume streams that reuses one buffer per thread. The default marshaller allocates a
 * buffer per message.
 */
public final class StreamMarshaller<T extends MessageLite> implements MethodDescriptor.Marshaller<T> {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final ThreadLocal<byte[]> BUFFER = ThreadLocal.withInitial(() -> new byte[BUFFER_BYTES]);

    private final MethodDescriptor.Marshaller<T> inner;
    private final @Nullable Parser<T> parser;

    private StreamMarshaller(MethodDescriptor.Marshaller<T> inner, @Nullable Parser<T> parser) {
        this.inner = inner;
        this.parser = parser;
    }

    /** Returns the method descriptor with this marshaller. The wire format is unchanged. */
    public static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> of(
            MethodDescriptor<Q, A> method) {
        return method.toBuilder(
                        new StreamMarshaller<>(method.getRequestMarshaller(), null),
                        new StreamMarshaller<>(method.getResponseMarshaller(), null))
                .build();
    }

    /**
     * Returns the method descriptor with this marshaller and a custom parser, for a method with the same message type
     * in both directions.
     */
    public static <T extends MessageLite> MethodDescriptor<T, T> of(MethodDescriptor<T, T> method, Parser<T> parser) {
        return method.toBuilder(
                        new StreamMarshaller<>(method.getRequestMarshaller(), parser),
                        new StreamMarshaller<>(method.getResponseMarshaller(), parser))
                .build();
    }

    @Override
    public InputStream stream(T message) {
        return new MessageStream(message);
    }

    @Override
    public T parse(InputStream stream) {
        Parser<T> own = parser;
        if (own == null) {
            return inner.parse(stream);
        }
        try {
            int size = stream instanceof KnownLength ? stream.available() : Integer.MAX_VALUE;
            if (size > BUFFER_BYTES) {
                return own.parseFrom(stream);
            }
            byte[] buffer = BUFFER.get();
            return own.parseFrom(CodedInputStream.newInstance(buffer, 0, stream.readNBytes(buffer, 0, size)));
        } catch (IOException bad) {
            throw Status.INTERNAL
                    .withDescription("failed to parse the protobuf message")
                    .withCause(bad)
                    .asRuntimeException();
        }
    }

    /** The stream form of a message. gRPC drains it; only an in-process transport would call the read methods. */
    private static final class MessageStream extends InputStream implements Drainable, KnownLength {
        private final MessageLite message;
        private @Nullable ByteArrayInputStream remaining;

        MessageStream(MessageLite message) {
            this.message = message;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int size = message.getSerializedSize();
            if (remaining != null) {
                return (int) remaining.transferTo(target);
            }
            if (size > BUFFER_BYTES) {
                message.writeTo(target);
            } else {
                byte[] buffer = BUFFER.get();
                message.writeTo(CodedOutputStream.newInstance(buffer, 0, size));
                target.write(buffer, 0, size);
            }
            remaining = new ByteArrayInputStream(new byte[0]);
            return size;
        }

        @Override
        public int available() {
            return remaining == null ? message.getSerializedSize() : remaining.available();
        }

        @Override
        public int read() {
            return remaining().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return remaining().read(into, offset, length);
        }

        private ByteArrayInputStream remaining() {
            if (remaining == null) {
                remaining = new ByteArrayInputStream(message.toByteArray());
            }
            return remaining;
        }
    }
}
