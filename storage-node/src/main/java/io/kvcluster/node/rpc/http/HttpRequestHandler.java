package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestTracing;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for requests. Applies admission control, converts exceptions to problem responses, and sends the response.
 *
 * <p>A small request for one key runs on the connection's event loop, which saves two thread wake-ups. Every other request runs on a
 * virtual thread of its own. If a request was not fully read, its connection is closed after the response.
 */
final class HttpRequestHandler {
    private static final Logger log = LoggerFactory.getLogger(HttpRequestHandler.class);

    /** The heap of a request with a virtual thread. */
    private static final int THREAD_BYTES = 6 * 1024;

    private final HttpDispatcher dispatcher;
    private final HttpOrigins origins;
    private final AdmissionControl admission;
    private final Clock clock;
    private final RpcLimits limits;
    private final RequestTracing tracing;

    HttpRequestHandler(
            HttpDispatcher dispatcher,
            HttpOrigins origins,
            AdmissionControl admission,
            Clock clock,
            RpcLimits limits,
            RequestTracing tracing) {
        this.dispatcher = dispatcher;
        this.origins = origins;
        this.admission = admission;
        this.clock = clock;
        this.limits = limits;
        this.tracing = tracing;
    }

    Duration bodyTimeout() {
        return limits.bodyTimeout();
    }

    /**
     * Call on the connection's loop.
     *
     * @param body the whole body, or null if it must be read from the channel
     */
    void handle(HttpChannel channel, RequestHead request, byte @Nullable [] body) {
        // A span is bound to its thread.
        if (body != null && !tracing.isEnabled() && HttpKv.neverBlocks(request)) {
            Exchange exchange = new Exchange(channel, request, body, new RequestThread.OnLoop(channel.loop()));
            var _ = exchange.admitAndDispatch().thenAccept(exchange::send).exceptionally(exchange::abort);
        } else {
            Thread.startVirtualThread(new Exchange(channel, request, body, RequestThread.VIRTUAL)::serveBlocking);
        }
    }

    /** One request and its response. */
    private final class Exchange {
        private final HttpChannel channel;
        private final RequestHead request;
        private final RequestThread thread;
        private final HttpCredentials credentials;
        private final HttpBody body;
        private final MemoryLease lease = admission.newLease();
        private final ResponseMemory.Reservation memory;

        Exchange(HttpChannel channel, RequestHead request, byte @Nullable [] buffered, RequestThread thread) {
            this.channel = channel;
            this.request = request;
            this.thread = thread;
            this.credentials = new HttpCredentials(channel.connection(), request.headers());
            this.memory = channel.memory().newReservation();
            this.body = new HttpBody(
                    request,
                    () -> buffered == null
                            ? new BodyStream(channel, request, clock, limits)
                            : new ByteArrayInputStream(buffered),
                    lease,
                    admission,
                    limits);
        }

        void serveBlocking() {
            WatchStream stream = null;
            try {
                HttpReply reply;
                try (RequestTracing.HttpSpan span = span()) {
                    reply = admitAndDispatch().join();
                    stream = reply.stream();
                    reply = request.path().equals(HttpWatch.PATH) ? forEventSource(reply) : reply;
                    if (stream == null || request.method().equals("HEAD")) {
                        HttpReply sent = reserveResponseMemory(reply);
                        span.status(sent.status());
                        write(sent);
                        return;
                    }
                    span.status(reply.status());
                }
                // Neither admission control nor the span covers the lifetime of a watch.
                memory.close();
                stream.sendTo(StreamedResponse.begin(channel, request, reply, clock.wallMillis()));
                channel.close();
            } catch (RuntimeException failure) {
                abort(failure);
            } finally {
                if (stream != null) {
                    stream.close();
                }
            }
        }

        private @Nullable Void abort(Throwable failure) {
            if (!(failure.getCause() instanceof IOException)) {
                log.error("event=request_failed method={}", InvalidRequest.shorten(request.method()), failure);
            }
            memory.close();
            channel.close();
            return null;
        }

        private HttpReply forEventSource(HttpReply reply) {
            return HttpWatch.forEventSource(
                    reply,
                    String.join(",", request.headers().getAll(HttpHeaderNames.ACCEPT)),
                    request.header("Origin").filter(origins::mayRead));
        }

        /** Probes and scrapes are not traced. */
        private RequestTracing.HttpSpan span() {
            if (!tracing.isEnabled() || HttpRoutes.isMonitoringPath(request.path())) {
                return RequestTracing.HttpSpan.NONE;
            }
            return tracing.beginHttp(
                    channel.connection().isSecure(),
                    request.method(),
                    HttpRoutes.template(request.path()),
                    request::header);
        }

        CompletableFuture<HttpReply> admitAndDispatch() {
            if (channel.connection().kind() == HttpConnection.Kind.HTTP_ON_HTTPS_PORT) {
                return CompletableFuture.completedFuture(httpsOnly());
            }
            if (HttpRoutes.isMonitoringPath(request.path())) {
                return dispatch();
            }
            return switch (admission.tryAdmit()) {
                case OVERLOADED ->
                    CompletableFuture.completedFuture(
                            refuse(Problem.overloaded("this node has too many requests in flight")));
                case CLOSED ->
                    CompletableFuture.completedFuture(
                            refuse(Problem.shuttingDown()).withConnectionClose());
                case ADMITTED ->
                    (lease.tryAdd(thread instanceof RequestThread.OnLoop ? RpcLimits.requestMemory(0) : THREAD_BYTES)
                                    ? dispatch()
                                    : CompletableFuture.completedFuture(
                                            problem(admission.outOfMemory().toException())))
                            .whenComplete((_, _) -> {
                                body.release();
                                lease.close();
                                admission.release();
                            });
            };
        }

        private HttpReply refuse(Problem problem) {
            return HttpProblems.toResponse(HttpIdempotency.isKeyed(request) ? problem.unsettled() : problem);
        }

        private HttpReply httpsOnly() {
            String message = "port " + channel.connection().localPort()
                    + " serves only HTTPS, but the request was sent in plaintext; use a URL with https://";
            return HttpProblems.toResponse(Problem.of(new Outcome.NotApplied(Reason.TLS_REQUIRED, false, message)))
                    .withConnectionClose();
        }

        private CompletableFuture<HttpReply> dispatch() {
            try {
                if (request.hasFragment()) {
                    // An unescaped '#' would silently truncate the key.
                    throw HttpParameters.refusal(
                            Reason.INVALID_KEY_ENCODING, "path", "#", "percent-encoded; write '#' in a key as %23");
                }
                HttpIdempotency.rejectMisspellings(request);
                request.header("Origin")
                        .ifPresent(origin -> origins.requireAllowed(
                                origin, request.header("Host").orElse("")));
                HttpCall call = new HttpCall(
                        request.method(),
                        request.path(),
                        new HttpQuery(request.query()),
                        request::header,
                        body,
                        memory,
                        lease,
                        channel::watchMemory,
                        thread,
                        clock.nanos());
                return dispatcher
                        .dispatch(call, credentials, origins.foreignHost(channel.connection(), request))
                        .exceptionally(this::problem);
            } catch (RuntimeException failure) {
                return CompletableFuture.completedFuture(problem(failure));
            }
        }

        private HttpReply problem(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof InvalidRequestException invalid) {
                return refuse(Problem.of(invalid.error()));
            }
            String method = request.method();
            log.error("event=request_failed method={}", InvalidRequest.shorten(method), cause);
            return HttpProblems.toResponse(Problem.internal(!method.equals("GET") && !method.equals("HEAD")));
        }

        void send(HttpReply reply) {
            write(reserveResponseMemory(reply));
        }

        /**
         * Charges the response to the memory budget until it is delivered. Under memory pressure, a stalled client is
         * disconnected.
         */
        private HttpReply reserveResponseMemory(HttpReply reply) {
            // The body, and one slice in direct memory.
            long bytes = (long) reply.body().length + Math.min(reply.body().length, HttpChannel.SLICE_BYTES);
            String method = request.method();
            boolean refusable = method.equals("GET")
                    || (method.equals("POST") && reply.body().length > Limits.TXN_SMALL_RESPONSE_BYTES);
            if (!refusable || HttpRoutes.isMonitoringPath(request.path())) {
                memory.forceReserve(bytes);
                return reply;
            }
            return memory.tryGrowTo(bytes)
                    ? reply
                    : HttpProblems.toResponse(ResponseMemory.full(method.equals("POST")));
        }

        private void write(HttpReply reply) {
            boolean last = reply.close() || !body.finished() || !request.keepsAlive() || channel.isLastResponse();
            ResponseHead head = new ResponseHead(last ? reply.withConnectionClose() : reply, clock.wallMillis());
            if (reply.status() != HttpResponseStatus.NO_CONTENT.code() && reply.stream() == null) {
                head.add("Content-Length", Integer.toString(reply.body().length));
            }
            if (reply.status() == HttpResponseStatus.UNAUTHORIZED.code()) {
                // One line for each scheme, because browsers parse only the first scheme of a line.
                credentials.challenges().forEach(challenge -> head.add("WWW-Authenticate", challenge));
            }
            channel.respond(head, request.method().equals("HEAD") ? new byte[0] : reply.body(), last, memory::close);
        }
    }
}
