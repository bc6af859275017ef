package io.kvcluster.node.telemetry;

import io.kvcluster.node.command.RequestTracing;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Server spans that follow the OpenTelemetry HTTP conventions, except that they have no {@code url.path} or {@code url.query}. */
final class RequestSpans implements RequestTracing {
    private static final Set<String> STANDARD_METHODS =
            Set.of("GET", "HEAD", "PUT", "DELETE", "POST", "OPTIONS", "PATCH", "CONNECT", "TRACE");

    private static final TextMapGetter<Function<String, Optional<String>>> HEADERS = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(Function<String, Optional<String>> headers) {
            return List.of();
        }

        @Override
        public @Nullable String get(@Nullable Function<String, Optional<String>> headers, String name) {
            return headers == null ? null : headers.apply(name).orElse(null);
        }
    };

    private final Tracer tracer;
    private final TextMapPropagator propagator;

    RequestSpans(OpenTelemetry telemetry, Tracer tracer) {
        this.tracer = tracer;
        this.propagator = telemetry.getPropagators().getTextMapPropagator();
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // the returned span closes the scope
    public HttpSpan beginHttp(
            boolean tls, String method, @Nullable String route, Function<String, Optional<String>> headers) {
        boolean standard = STANDARD_METHODS.contains(method);
        Context caller = propagator.extract(Context.root(), headers, HEADERS);
        Span span = tracer.spanBuilder((standard ? method : "HTTP") + (route == null ? "" : " " + route))
                .setParent(caller)
                .setSpanKind(SpanKind.SERVER)
                .setAttribute("http.request.method", standard ? method : "_OTHER")
                .setAttribute("url.scheme", tls ? "https" : "http")
                .startSpan();
        if (route != null) {
            span.setAttribute("http.route", route);
        }
        return new Open(span, caller.with(span).makeCurrent());
    }

    @Override
    public void continueTrace(String traceparent, Runnable work) {
        Context caller = W3CTraceContextPropagator.getInstance()
                .extract(
                        Context.root(),
                        name -> Optional.of(traceparent)
                                .filter(value -> name.equals("traceparent") && !value.isEmpty()),
                        HEADERS);
        try (Scope _ = caller.makeCurrent()) {
            work.run();
        }
    }

    private record Open(Span span, Scope scope) implements HttpSpan {
        @Override
        public void status(int code) {
            span.setAttribute("http.response.status_code", code);
            if (code >= 500) {
                span.setAttribute("error.type", Integer.toString(code));
                span.setStatus(StatusCode.ERROR);
            }
        }

        @Override
        public void close() {
            scope.close();
            span.end();
        }
    }
}
