package io.kvcluster.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.coordinator.OperationEvents.Kind;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TracingTest {
    @RegisterExtension
    static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    private final Tracing tracing = new Tracing(TELEMETRY.getOpenTelemetry(), "demo-0");

    @Test
    void tracingIsDisabledWithANoopProvider() {
        assertThat(new Tracing(OpenTelemetry.noop(), "demo-0").isEnabled()).isFalse();
        assertThat(tracing.isEnabled()).isTrue();
        assertThat(TELEMETRY.getSpans()).as("the probe is not exported").isEmpty();
    }

    @Test
    void anOperationIsASpanWithItsLevelReplicasHedgesAndRepairs() {
        OperationSpan span = tracing.begin(Kind.GET, 7, "order-1");
        span.requestSent("demo-0", "read");
        span.requestSent("demo-1", "read");
        span.responseReceived("demo-0");
        span.hedged();
        span.requestSent("demo-2", "read");
        span.responseReceived("demo-2");
        span.merged(2);
        span.repaired("demo-0");
        span.finished(
                ConsistencyLevel.QUORUM,
                new Outcome.Read(
                        List.of(new Outcome.Version(1, new byte[0], false)),
                        new byte[0],
                        new Outcome.ServingInfo("demo-0", ConsistencyLevel.QUORUM, 2, 1)));
        SpanData data = TELEMETRY.getSpans().getFirst();
        assertThat(data.getName()).isEqualTo("kv get");
        assertThat(text(data, "kvcluster.consistency")).isEqualTo("quorum");
        assertThat(text(data, "kvcluster.outcome")).isEqualTo("ok");
        assertThat(text(data, "kvcluster.request_id")).isEqualTo("order-1");
        assertThat(number(data, "kvcluster.partition")).isEqualTo(7);
        assertThat(number(data, "kvcluster.replicas.asked")).isEqualTo(3);
        assertThat(number(data, "kvcluster.replicas.answered")).isEqualTo(2);
        assertThat(number(data, "kvcluster.hedges")).isEqualTo(1);
        assertThat(number(data, "kvcluster.repairs")).isEqualTo(1);
        assertThat(number(data, "kvcluster.siblings")).isEqualTo(2);
        assertThat(data.getEvents().stream().map(EventData::getName))
                .containsExactly("asked", "asked", "answered", "hedged", "asked", "answered", "merged", "repaired");
        assertThat(data.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
    }

    @Test
    void aFailureIsAnErrorWithItsReason() {
        tracing.begin(Kind.PUT, 0, "").finished(null, new Outcome.NotApplied(Reason.OVERLOADED, true, "full"));
        tracing.begin(Kind.PUT, 0, "").finished(ConsistencyLevel.ALL, new Outcome.Unknown(Reason.TIMEOUT, "late"));
        assertThat(TELEMETRY.getSpans())
                .allSatisfy(span -> assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR));
        assertThat(TELEMETRY.getSpans().stream().map(span -> text(span, "kvcluster.reason")))
                .containsExactly("OVERLOADED", "TIMEOUT");
    }

    @Test
    void replicaSpansAndForwardedOperationsHaveARemoteParent() {
        OperationSpan span = tracing.begin(Kind.PUT, 0, "");
        tracing.startReplicaSpan(span.context(), "write").run();
        tracing.runInTrace(
                span.context(),
                () -> tracing.begin(Kind.PUT, 0, "")
                        .finished(ConsistencyLevel.ONE, new Outcome.Unknown(Reason.TIMEOUT, "late")));
        span.finished(ConsistencyLevel.ONE, new Outcome.Unknown(Reason.TIMEOUT, "late"));
        List<SpanData> spans = TELEMETRY.getSpans();
        assertThat(spans.stream().map(SpanData::getName)).containsExactly("replica write", "kv put", "kv put");
        SpanData parent = spans.get(2);
        for (SpanData child : spans.subList(0, 2)) {
            assertThat(child.getParentSpanId()).isEqualTo(parent.getSpanId());
            assertThat(child.getTraceId()).isEqualTo(parent.getTraceId());
            assertThat(child.getParentSpanContext().isRemote()).isTrue();
        }
    }

    @Test
    void anOperationIsAChildOfTheCurrentSpan() {
        Span request = TELEMETRY
                .getOpenTelemetry()
                .getTracer("test")
                .spanBuilder("PUT /kv")
                .startSpan();
        try (Scope _ = request.makeCurrent()) {
            tracing.begin(Kind.PUT, 0, "").finished(null, new Outcome.Unknown(Reason.TIMEOUT, "late"));
        }
        assertThat(TELEMETRY.getSpans().getFirst().getParentSpanId())
                .isEqualTo(request.getSpanContext().getSpanId());
    }

    @Test
    void anUnsampledContextIsNotPropagatedToPeers() {
        OpenTelemetrySdk never = OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setSampler(Sampler.alwaysOff())
                        .addSpanProcessor(SimpleSpanProcessor.create(InMemorySpanExporter.create()))
                        .build())
                .build();
        Tracing sampledAway = new Tracing(never, "demo-0");
        assertThat(sampledAway.isEnabled()).isTrue();
        assertThat(sampledAway.begin(Kind.GET, 0, "").context()).isEmpty();
    }

    @Test
    void aMalformedContextIsIgnored() {
        tracing.startReplicaSpan(new byte[] {1, 2, 3}, "read").run();
        assertThat(TELEMETRY.getSpans().getFirst().getParentSpanContext().isValid())
                .isFalse();
    }

    private static String text(SpanData span, String key) {
        return span.getAttributes().get(AttributeKey.stringKey(key));
    }

    private static long number(SpanData span, String key) {
        Long value = span.getAttributes().get(AttributeKey.longKey(key));
        return value == null ? -1 : value;
    }
}
