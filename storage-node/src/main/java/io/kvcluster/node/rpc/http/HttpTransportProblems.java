package io.kvcluster.node.rpc.http;

import io.helidon.http.DirectHandler;
import io.helidon.http.HeaderNames;
import io.helidon.http.ServerRequestHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.http.DirectHandlers;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import java.util.List;

/** Formats requests that Helidon rejects before they reach {@link HttpRequestHandler} as ordinary problem responses. */
final class HttpTransportProblems {
    private HttpTransportProblems() {}

    static DirectHandlers handlers() {
        DirectHandler handler = (request, event, status, headers, message) -> {
            HttpReply response = HttpProblems.toResponse(Problem.of(refusal(status, request.headers())));
            return DirectHandler.TransportResponse.builder()
                    .status(Status.create(response.status()))
                    .header(HeaderNames.CONTENT_TYPE, response.contentType())
                    .entity(response.body())
                    .keepAlive(false)
                    .build();
        };
        DirectHandlers.Builder handlers = DirectHandlers.builder();
        for (DirectHandler.EventType event : DirectHandler.EventType.values()) {
            handlers.addHandler(event, handler);
        }
        return handlers.build();
    }

    private static InvalidRequest refusal(Status status, ServerRequestHeaders headers) {
        if (status.code() == Status.REQUEST_ENTITY_TOO_LARGE_413.code()) {
            // Content-Length is numeric here; a malformed one causes a different status.
            long length = headers.contentLength().orElse(RpcLimits.BODY_BYTES + 1L);
            return HttpBody.tooLarge(length).error();
        }
        if (status.code() == Status.NOT_IMPLEMENTED_501.code() && headers.contains(HeaderNames.TRANSFER_ENCODING)) {
            return HttpParameters.refusal(
                            Reason.NOT_BUILT,
                            "Transfer-Encoding",
                            String.join(", ", headers.all(HeaderNames.TRANSFER_ENCODING, List::of)),
                            "chunked or omitted")
                    .error();
        }
        if (headers.contains(HeaderNames.CONTENT_ENCODING)) {
            return HttpParameters.refusal(
                            Reason.UNSUPPORTED_MEDIA_TYPE,
                            "Content-Encoding",
                            headers.get(HeaderNames.CONTENT_ENCODING).get(),
                            "omitted, because compressed bodies are not supported")
                    .error();
        }
        return new InvalidRequest(
                Reason.INVALID_PARAMETER,
                "request",
                "",
                "HTTP/1.1, request line of " + RpcLimits.REQUEST_LINE_BYTES + " bytes, headers of "
                        + RpcLimits.HEADER_BYTES + " bytes",
                "the request is not valid HTTP/1.1, or its request line exceeds " + RpcLimits.REQUEST_LINE_BYTES
                        + " bytes, or its headers exceed " + RpcLimits.HEADER_BYTES);
    }
}
