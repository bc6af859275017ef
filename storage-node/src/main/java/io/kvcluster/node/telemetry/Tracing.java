package io.kvcluster.node.telemetry;

import io.kvcluster.node.command.RequestTracing;
import io.kvcluster.node.coordinator.OperationEvents.Kind;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.impl.InstrumentationUtil;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Creates spans for client operations and peer requests. The OpenTelemetry Java agent samples and exports them if an
 * endpoint is configured. Otherwise tracing is disabled, and callers check only one boolean.
 */
public final class Tracing {
    private static final HexFormat HEX = HexFormat.of();
    private static final int TRACE_ID_BYTES = 16;
    private static final int SPAN_ID_BYTES = 8;
    private static final int CONTEXT_BYTES = TRACE_ID_BYTES + SPAN_ID_BYTES + 1;

    private final Tracer tracer;
    private final String node;
    private final boolean enabled;
    private final RequestTracing requests;

    public Tracing(OpenTelemetry telemetry, String node) {
        this.tracer = telemetry.getTracer("io.kvcluster.node");
        this.node = node;
        // Only a real tracer assigns valid span IDs. The probe span is never ended, so it is never exported.
        this.enabled = tracer.spanBuilder("probe")
                .setNoParent()
                .startSpan()
                .getSpanContext()
                .isValid();
        this.requests = enabled ? new RequestSpans(telemetry, tracer) : RequestTracing.OFF;
    }

    public RequestTracing requests() {
        return requests;
    }

    public boolean isEnabled() {
        return enabled;
    }

    /** Starts an operation span as a child of the calling thread's current span. */
    public OperationSpan begin(Kind operation, int partition, String requestId) {
        Span span = tracer.spanBuilder("kv " + operation.name().toLowerCase(Locale.ROOT))
                .setAttribute("kvcluster.node", node)
                .setAttribute("kvcluster.partition", partition)
                .startSpan();
        if (!requestId.isEmpty()) {
            span.setAttribute("kvcluster.request_id", requestId);
        }
        return new OperationSpan(span);
    }

    /**
     * Runs the work in a peer's trace.
     *
     * @param context a context encoded by {@link #context}; any other value is ignored
     */
    public void runInTrace(byte[] context, Runnable work) {
        try (Scope _ = parent(context).makeCurrent()) {
            work.run();
        }
    }

    /** Starts a span for this replica's part of a peer's operation. Running the returned task ends the span. */
    public Runnable startReplicaSpan(byte[] context, String step) {
        Span span = tracer.spanBuilder("replica " + step)
                .setParent(parent(context))
                .setSpanKind(SpanKind.SERVER)
                .setAttribute("kvcluster.node", node)
                .startSpan();
        return span::end;
    }

    /** Encodes the trace ID, span ID and flags in 25 bytes. Returns an empty array if the span is not sampled. */
    static byte[] context(SpanContext context) {
        if (!context.isSampled()) {
            return new byte[0];
        }
        return ByteBuffer.allocate(CONTEXT_BYTES)
                .put(context.getTraceIdBytes())
                .put(context.getSpanIdBytes())
                .put(context.getTraceFlags().asByte())
                .array();
    }

    private static Context parent(byte[] context) {
        if (context.length != CONTEXT_BYTES) {
            return Context.root();
        }
        String hex = HEX.formatHex(context);
        return Context.root()
                .with(Span.wrap(SpanContext.createFromRemoteParent(
                        hex.substring(0, 2 * TRACE_ID_BYTES),
                        hex.substring(2 * TRACE_ID_BYTES, 2 * (TRACE_ID_BYTES + SPAN_ID_BYTES)),
                        TraceFlags.fromByte(context[CONTEXT_BYTES - 1]),
                        TraceState.getDefault())));
    }

    /** Like {@link #suppressOnThisThread}, for the thread of an event loop. */
    public static void suppressOn(Executor loop) {
        // The agent would run the task in the caller's context, and undo the task's effect when it leaves that context.
        try (Scope _ = Context.root().makeCurrent()) {
            loop.execute(Tracing::suppressOnThisThread);
        }
    }

    /** Keeps the Java agent from recording spans and metrics for the libraries that this thread calls from now on. */
    @SuppressWarnings("MustBeClosedChecker") // The scope lasts as long as the thread.
    public static void suppressOnThisThread() {
        AtomicReference<Context> suppressed = new AtomicReference<>(Context.current());
        InstrumentationUtil.suppressInstrumentation(() -> suppressed.set(Context.current()));
        var _ = Objects.requireNonNull(suppressed.get()).makeCurrent();
    }
}
