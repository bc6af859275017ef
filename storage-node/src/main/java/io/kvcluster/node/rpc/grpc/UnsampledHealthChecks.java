package io.kvcluster.node.rpc.grpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.health.v1.HealthGrpc;

/**
 * Keeps gRPC health checks out of traces by giving them a parent that is not sampled. This is a stream tracer because the
 * OpenTelemetry agent's interceptor runs before all other interceptors.
 */
final class UnsampledHealthChecks extends ServerStreamTracer.Factory {
    private static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    private static final String UNSAMPLED = "00-00000000000000000000000000000001-0000000000000001-00";
    private static final ServerStreamTracer NO_OP = new ServerStreamTracer() {};

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        if (method.startsWith(HealthGrpc.SERVICE_NAME) && !headers.containsKey(TRACEPARENT)) {
            headers.put(TRACEPARENT, UNSAMPLED);
        }
        return NO_OP;
    }
}
