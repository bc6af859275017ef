package io.kvcluster.node.rpc.http;

import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the input of a connection on the heap, and runs Netty's decoder only on demand. As a pipeline stage, the decoder
 * would parse pipelined requests and bodies before admission control has counted them. Confined to the connection's loop.
 */
final class RequestParser extends HttpRequestDecoder {
    /** The line with a chunk's size, after the end of the previous chunk. */
    private static final Pattern CHUNK_SIZE = Pattern.compile("\\s*([0-9a-fA-F]{7,8})\\b[^\n]*\n");

    private static final int HEADER_OVERHEAD_BYTES = 96;
    private static final int HEAD_IN_ASCII = 0x48454144;

    private final List<Object> decoded = new ArrayList<>();
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private boolean inBody;
    private boolean headMethod;
    private @Nullable Throwable decoderFailure;

    /** The heap for the head that is being parsed, including the decoder's line buffer. */
    private long headBytes;

    /** The decoder keeps its buffer, and the connection its latest request. */
    private long largestHeadBytes;

    RequestParser() {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(RpcLimits.REQUEST_LINE_BYTES)
                .setMaxHeaderSize(RpcLimits.HEADER_BYTES)
                .setMaxChunkSize(HttpChannel.SLICE_BYTES));
    }

    /** Copies the bytes. */
    void add(ByteBuf bytes) {
        input = input.isReadable() ? input.discardSomeReadBytes() : Unpooled.buffer(bytes.readableBytes());
        input.writeBytes(bytes);
    }

    int bufferedBytes() {
        return input.readableBytes();
    }

    long memoryBytes() {
        return input.capacity() + headBytes + largestHeadBytes;
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        headBytes += HEADER_OVERHEAD_BYTES;
        return super.splitHeaderName(line, start, length);
    }

    /** Netty rejects a target with a control character. The endpoints do so too, and their errors name the key or parameter. */
    @Override
    protected HttpMessage createMessage(String[] line) throws Exception {
        try {
            return super.createMessage(line);
        } catch (IllegalArgumentException invalid) {
            if (line[1].contains("\r")) {
                throw invalid;
            }
            HttpRequest valid = (HttpRequest) super.createMessage(new String[] {line[0], "/", line[2]});
            return new DefaultHttpRequest(
                    valid.protocolVersion(),
                    valid.method(),
                    line[1],
                    valid.headers(),
                    /* validateRequestLine= */ false);
        }
    }

    void discardInput() {
        input = Unpooled.EMPTY_BUFFER;
    }

    /**
     * Returns the next request, or null if more input is needed. The previous body must have been read.
     *
     * @throws InvalidRequestException if the request is malformed
     */
    @Nullable RequestHead nextHead(ChannelHandlerContext context) {
        int before = input.readableBytes();
        // The decoder replaces a request whose first line is invalid with a FullHttpRequest, which loses the method.
        headMethod = before >= Integer.BYTES && input.getInt(input.readerIndex()) == HEAD_IN_ASCII;
        Object next = next(context);
        headBytes += 2L * (before - input.readableBytes());
        if (next == null) {
            return null;
        }
        largestHeadBytes = Math.max(largestHeadBytes, headBytes);
        headBytes = 0;
        HttpRequest request = (HttpRequest) next;
        headMethod = request instanceof FullHttpRequest
                ? headMethod
                : request.method().equals(HttpMethod.HEAD);
        decoderFailure = request.decoderResult().cause();
        RequestHead head = RequestHead.of(request);
        inBody = head.hasBody();
        if (!inBody && !LastHttpContent.EMPTY_LAST_CONTENT.equals(next(context))) {
            throw RequestHead.malformed();
        }
        return head;
    }

    /** Whether the request that {@link #nextHead} rejected has the method HEAD. */
    boolean isHeadMethod() {
        return headMethod;
    }

    /** The status for the request that {@link #nextHead} rejected. */
    int rejectionStatus(Problem problem) {
        return switch (decoderFailure) {
            case TooLongHttpLineException _ -> 414;
            case TooLongHttpHeaderException _ -> 431;
            case null, default -> problem.httpStatus();
        };
    }

    boolean isInBody() {
        return inBody;
    }

    /**
     * Returns the next part of the body, which may be empty, or null if more input is needed.
     *
     * @throws IOException if the chunks are malformed
     */
    byte @Nullable [] nextPart(ChannelHandlerContext context) throws IOException {
        if (!(next(context) instanceof HttpContent part)) {
            return null;
        }
        try {
            if (part.decoderResult().isFailure()) {
                throw new IOException("malformed chunks", part.decoderResult().cause());
            }
            inBody = !(part instanceof LastHttpContent);
            return ByteBufUtil.getBytes(part.content());
        } finally {
            part.release();
        }
    }

    private @Nullable Object next(ChannelHandlerContext context) {
        while (decoded.isEmpty() && input.isReadable()) {
            int start = input.readerIndex();
            try {
                decode(context, input, decoded);
            } catch (Exception unexpected) {
                throw RequestHead.malformed(); // The decoder reports known errors in its output.
            }
            if (input.readerIndex() == start) {
                break;
            }
            if (inBody && decoded.isEmpty()) {
                rejectOversizedChunk(input.toString(start, input.readerIndex() - start, StandardCharsets.US_ASCII));
            }
        }
        if (!input.isReadable()) {
            discardInput();
        }
        return decoded.isEmpty() ? null : decoded.removeFirst();
    }

    /** Spares the client from sending a chunk that cannot be accepted. */
    private static void rejectOversizedChunk(String consumed) {
        Matcher size = CHUNK_SIZE.matcher(consumed);
        if (size.matches() && Long.parseLong(size.group(1), 16) > RpcLimits.BODY_BYTES) {
            throw HttpBody.tooLarge(Long.parseLong(size.group(1), 16));
        }
    }

    /** Keeps both headers, so that {@link RequestHead} rejects the request. A proxy might have used the other one. */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {}
}
