package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The validated request line and headers.
 *
 * @param path percent-encoded
 * @param query percent-encoded; empty if there is none
 * @param bodyLength empty if the body is chunked
 */
record RequestHead(
        String method,
        String path,
        String query,
        boolean hasFragment,
        boolean http10,
        HttpHeaders headers,
        OptionalLong bodyLength) {
    private static final Pattern HOST =
            Pattern.compile("(\\[[0-9A-Fa-f:.%]+]|[A-Za-z0-9._~!$&'()*+,;=%-]+)(:[0-9]{0,5})?");
    private static final Pattern ABSOLUTE = Pattern.compile("https?://[^/?#]+", Pattern.CASE_INSENSITIVE);

    /**
     * Accepts HTTP/1.1, and HTTP/1.0 for proxies. Paths contain arbitrary keys, so the endpoints decode and validate them.
     *
     * @throws InvalidRequestException if the request is malformed, or if its body cannot be read
     */
    static RequestHead of(HttpRequest request) {
        boolean http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (request.decoderResult().cause() instanceof TooLongFrameException) {
            throw malformed(
                    request.decoderResult().cause() instanceof TooLongHttpLineException
                            ? "its request line exceeds " + RpcLimits.REQUEST_LINE_BYTES + " bytes"
                            : "its headers exceed " + RpcLimits.HEADER_BYTES + " bytes");
        }
        rejectUnknownTransferCoding(
                request.headers()); // The decoder fails for some of them, without naming the header.
        if (request.decoderResult().isFailure()
                || !(http10 || request.protocolVersion().equals(HttpVersion.HTTP_1_1))) {
            throw malformed();
        }
        HttpHeaders headers = request.headers();
        if (http10 && !headers.contains(HttpHeaderNames.HOST)) {
            headers.set(HttpHeaderNames.HOST, "localhost");
        }
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1 || !HOST.matcher(hosts.getFirst()).matches()) {
            throw malformed("it must have exactly one valid Host header");
        }
        String target = toOriginForm(request.uri());
        int fragment = target.indexOf('#');
        String url = fragment < 0 ? target : target.substring(0, fragment);
        int query = url.indexOf('?');
        RequestHead head = new RequestHead(
                request.method().name(),
                query < 0 ? url : url.substring(0, query),
                query < 0 ? "" : url.substring(query + 1),
                fragment >= 0,
                http10,
                headers,
                bodyLength(headers, http10));
        head.rejectCompressedBody();
        return head;
    }

    /** Removes the scheme and the host, which a client sends to a proxy (RFC 9112, 3.2.2). */
    private static String toOriginForm(String target) {
        if (target.startsWith("/")) {
            return target;
        }
        Matcher absolute = ABSOLUTE.matcher(target);
        if (!absolute.lookingAt()) {
            return target;
        }
        return (target.startsWith("/", absolute.end()) ? "" : "/") + target.substring(absolute.end());
    }

    private static OptionalLong bodyLength(HttpHeaders headers, boolean http10) {
        String declared = headers.get(HttpHeaderNames.CONTENT_LENGTH);
        if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            long length = declared == null ? 0 : Long.parseLong(declared);
            if (length > RpcLimits.BODY_BYTES) {
                throw HttpBody.tooLarge(length);
            }
            return OptionalLong.of(length);
        }
        if (declared != null || http10) {
            throw malformed("Transfer-Encoding cannot be combined with Content-Length or HTTP/1.0");
        }
        return OptionalLong.empty();
    }

    private static void rejectUnknownTransferCoding(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            return;
        }
        String codings = String.join(", ", headers.getAll(HttpHeaderNames.TRANSFER_ENCODING));
        if (!codings.equalsIgnoreCase("chunked")) {
            throw HttpParameters.refusal(Reason.NOT_BUILT, "Transfer-Encoding", codings, "chunked or omitted");
        }
    }

    /** A small compressed body could expand without limit. */
    private void rejectCompressedBody() {
        for (String coding : headers.getAll(HttpHeaderNames.CONTENT_ENCODING)) {
            if (hasBody() && !coding.equalsIgnoreCase("identity")) {
                throw HttpParameters.refusal(
                        Reason.UNSUPPORTED_MEDIA_TYPE,
                        "Content-Encoding",
                        coding,
                        "omitted, because compressed bodies are not supported");
            }
        }
    }

    static InvalidRequestException malformed() {
        // The decoder's message may quote a header with a token.
        return malformed(
                "its request line, a header or its Content-Length is malformed, or a line does not end with CRLF");
    }

    private static InvalidRequestException malformed(String cause) {
        return new InvalidRequest(
                        Reason.INVALID_PARAMETER,
                        "request",
                        "",
                        "HTTP/1.1, request line of " + RpcLimits.REQUEST_LINE_BYTES + " bytes, headers of "
                                + RpcLimits.HEADER_BYTES + " bytes",
                        "the request is not valid HTTP/1.1: " + cause)
                .toException();
    }

    /** A condition may be spread over several header lines, which form one list (RFC 9110, 5.3). Joining makes repeated idempotency keys invalid. */
    Optional<String> header(String name) {
        String first = headers.get(name);
        return Optional.ofNullable(
                first != null && (HttpCondition.isList(name) || HttpIdempotency.isKeyHeader(name))
                        ? String.join(", ", headers.getAll(name))
                        : first);
    }

    boolean hasBody() {
        return bodyLength.orElse(1) > 0;
    }

    boolean expectsContinue() {
        return !http10 && headers.containsValue(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true);
    }

    boolean keepsAlive() {
        return !http10 && !headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE, true);
    }

    /** The target and the headers may contain keys and tokens. */
    @Override
    public String toString() {
        return "(request)";
    }
}
