package io.kvcluster.node.rpc.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestTracing;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for requests from Helidon. Applies admission control, converts exceptions to problem responses, and
 * writes the response.
 *
 * <p>If a request was not fully read, its connection is closed after the response. A limited amount of the remaining
 * body is discarded first, because closing a socket with unread data resets it, and the client could lose the response.
 */
final class HttpRequestHandler {
    private static final Logger log = LoggerFactory.getLogger(HttpRequestHandler.class);

    private final HttpDispatcher dispatcher;
    private final HttpOrigins origins;
    private final AdmissionControl admission;
    private final ResponseMemory responses;
    private final Clock clock;
    private final Duration bodyTimeout;
    private final RequestTracing tracing;

    HttpRequestHandler(
            HttpDispatcher dispatcher,
            HttpOrigins origins,
            AdmissionControl admission,
            ResponseMemory responses,
            Clock clock,
            Duration bodyTimeout,
            RequestTracing tracing) {
        this.dispatcher = dispatcher;
        this.origins = origins;
        this.admission = admission;
        this.responses = responses;
        this.clock = clock;
        this.bodyTimeout = bodyTimeout;
        this.tracing = tracing;
    }

    void handle(HttpConnection connection, ServerRequest request, ServerResponse response) {
        HttpCredentials credentials = new HttpCredentials(connection, request.headers());
        HttpBody body = body(request);
        ResponseMemory.Client client = responses.registerClient(Thread.currentThread()::interrupt);
        ResponseMemory.Reservation memory = client.newReservation();
        HttpReply answer;
        String path = request.prologue().uriPath().rawPath();
        WatchStream stream = null;
        try {
            try (RequestTracing.HttpSpan span = span(connection, request, path)) {
                answer = connection.kind() == HttpConnection.Kind.HTTP_ON_HTTPS_PORT
                        ? httpsOnly(connection)
                        : admitAndDispatch(request, credentials, path, body, memory);
                stream = answer.stream();
                answer = path.equals(HttpWatch.PATH) ? forEventSource(request, answer) : answer;
                if (stream == null || request.prologue().method().text().equals("HEAD")) {
                    HttpReply sent = reserveResponseMemory(
                            request, body.finished() ? answer : answer.withConnectionClose(), memory);
                    span.status(sent.status());
                    if (sent.status() == Status.UNAUTHORIZED_401.code()) {
                        // One line for each scheme, because browsers parse only the first scheme of a line.
                        response.header(HeaderValues.create(HeaderNames.WWW_AUTHENTICATE, credentials.challenges()));
                    }
                    send(request, response, sent);
                } else {
                    span.status(answer.status());
                }
            }
            if (stream != null && !response.isSent()) {
                // Neither admission control nor the span covers the lifetime of a watch.
                stream.sendTo(StreamedResponse.begin(connection, answer));
                throw new CloseConnectionException("closing the connection after its event stream");
            }
        } finally {
            if (stream != null) {
                stream.close();
            }
            memory.close();
            client.unregister();
        }
        if (!body.finished() && !request.headers().contains(HeaderNames.EXPECT)) {
            body.discard();
        }
        if (!body.finished() || answer.close() || request.headers().containsToken(HeaderValues.CONNECTION_CLOSE)) {
            // Helidon sends "Connection: close" but leaves the socket open. An HTTP/1.0 proxy waits for the server to
            // close it.
            throw new CloseConnectionException("closing the connection after its last response");
        }
    }

    private static HttpReply httpsOnly(HttpConnection connection) {
        String message = "port " + connection.localPeer().port()
                + " serves only HTTPS, but the request was sent in plaintext; use a URL with https://";
        return HttpProblems.toResponse(Problem.of(new Outcome.NotApplied(Reason.TLS_REQUIRED, false, message)))
                .withConnectionClose();
    }

    private HttpReply forEventSource(ServerRequest request, HttpReply reply) {
        return HttpWatch.forEventSource(
                reply,
                String.join(",", request.headers().all(HeaderNames.ACCEPT, List::of)),
                request.headers().first(HeaderNames.ORIGIN).filter(origins::mayRead));
    }

    /** Probes and scrapes are not traced. */
    private RequestTracing.HttpSpan span(HttpConnection connection, ServerRequest request, String path) {
        if (!tracing.isEnabled() || HttpRoutes.isMonitoringPath(path)) {
            return RequestTracing.HttpSpan.NONE;
        }
        return tracing.beginHttp(
                connection.isSecure(),
                request.prologue().method().text(),
                HttpRoutes.template(path),
                name -> header(request, name));
    }

    /** A condition may be spread over several header lines, which form one list (RFC 9110, 5.3). */
    private static Optional<String> header(ServerRequest request, String name) {
        HeaderName header = HeaderNames.create(name);
        if (HttpCondition.isList(name) && request.headers().contains(header)) {
            return Optional.of(String.join(", ", request.headers().get(header).allValues()));
        }
        return request.headers().first(header);
    }

    private HttpReply admitAndDispatch(
            ServerRequest request,
            HttpCredentials credentials,
            String path,
            HttpBody body,
            ResponseMemory.Reservation memory) {
        if (HttpRoutes.isMonitoringPath(path)) {
            return dispatch(request, credentials, path, body, memory);
        }
        switch (admission.tryAdmit()) {
            case OVERLOADED -> {
                return HttpProblems.toResponse(Problem.overloaded("this node has too many requests in flight"));
            }
            case CLOSED -> {
                return HttpProblems.toResponse(Problem.shuttingDown()).withConnectionClose();
            }
            case ADMITTED -> {
                try {
                    return dispatch(request, credentials, path, body, memory);
                } finally {
                    admission.release(body.reservedBytes());
                }
            }
        }
        throw new AssertionError("unknown admission result");
    }

    private HttpReply dispatch(
            ServerRequest request,
            HttpCredentials credentials,
            String path,
            HttpBody body,
            ResponseMemory.Reservation memory) {
        String method = request.prologue().method().text();
        try {
            refuseFragment(request);
            request.headers()
                    .first(HeaderNames.ORIGIN)
                    .ifPresent(origin -> origins.requireAllowed(
                            origin, request.headers().first(HeaderNames.HOST).orElse("")));
            HttpQuery query = new HttpQuery(request.query().rawValue());
            return dispatcher.dispatch(
                    new HttpCall(method, path, query, name -> header(request, name), body, memory, clock.nanos()),
                    credentials);
        } catch (InvalidRequestException invalid) {
            return HttpProblems.toResponse(Problem.of(invalid.error()));
        } catch (RuntimeException bug) {
            log.error("event=request_failed method={}", InvalidRequest.shorten(method), bug);
            return HttpProblems.toResponse(Problem.internal(!method.equals("GET") && !method.equals("HEAD")));
        }
    }

    /** Rejects an unescaped '#', which would silently truncate the key. */
    private static void refuseFragment(ServerRequest request) {
        if (request.prologue().fragment().hasValue()) {
            throw HttpParameters.refusal(
                    Reason.INVALID_KEY_ENCODING, "path", "#", "percent-encoded; write '#' in a key as %23");
        }
    }

    private HttpBody body(ServerRequest request) {
        OptionalLong length = request.headers().contentLength();
        // Helidon rejects every transfer coding except chunked.
        boolean chunked = request.headers().contains(HeaderNames.TRANSFER_ENCODING);
        boolean present = chunked || length.orElse(0) > 0;
        return new HttpBody(
                present,
                chunked ? OptionalLong.empty() : length,
                () -> request.content().inputStream(),
                admission,
                clock,
                bodyTimeout);
    }

    /**
     * Charges the response to the memory budget until it is delivered. Under memory pressure, a stalled client is
     * disconnected.
     */
    private static HttpReply reserveResponseMemory(
            ServerRequest request, HttpReply response, ResponseMemory.Reservation memory) {
        memory.release();
        // Helidon copies the headers and body into one buffer.
        long bytes = 2L * response.body().length;
        String method = request.prologue().method().text();
        if (!method.equals("GET") && !method.equals("POST")) {
            memory.forceReserve(bytes);
            return response;
        }
        return memory.tryReserve(bytes)
                ? response
                : HttpProblems.toResponse(ResponseMemory.full(method.equals("POST")));
    }

    private static void send(ServerRequest request, ServerResponse response, HttpReply answer) {
        response.status(Status.create(answer.status()));
        response.header(HeaderNames.CONTENT_TYPE, answer.contentType());

        // Caches must not serve an old value, or a 404 for a key that has been written since.
        response.header(HeaderNames.CACHE_CONTROL, "no-store");
        answer.headers().forEach(response::header);
        if (answer.close()) {
            response.header(HeaderValues.CONNECTION_CLOSE);
        }
        if (request.prologue().method().text().equals("HEAD")) {
            response.contentLength(answer.body().length);
            response.send();
        } else {
            response.send(answer.body());
        }
    }
}
