package io.kvcluster.node.rpc.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.KvServiceGrpc;
import java.util.List;
import java.util.stream.Stream;

/**
 * Implements grpc.health.v1. The server ("") and KvService are SERVING while the node is ready; ClusterService is
 * SERVING until shutdown. Each check reads the node's current health.
 */
final class GrpcHealth extends HealthGrpc.HealthImplBase {
    private final HealthView health;
    private final HealthStatusManager statuses = new HealthStatusManager();
    private final HealthGrpc.AsyncService service = (HealthGrpc.AsyncService) statuses.getHealthService();
    private final OpenStreams streams = new OpenStreams();

    GrpcHealth(HealthView health) {
        this.health = health;
        statuses.setStatus(ClusterServiceGrpc.SERVICE_NAME, ServingStatus.SERVING);
        refresh();
    }

    /** Updates the status, and notifies watchers if it changed. */
    void refresh() {
        ServingStatus status = health.current().ready() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        statuses.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        statuses.setStatus(KvServiceGrpc.SERVICE_NAME, status);
    }

    /** Returns the health and reflection services. {@link #close} closes the streams of both. */
    List<ServerServiceDefinition> withReflection() {
        return Stream.concat(Stream.of(bindService()), GrpcReflection.services().stream())
                .map(definition -> ServerInterceptors.intercept(definition, streams))
                .toList();
    }

    /** Reports NOT_SERVING to the watchers, then closes their streams. */
    void close() {
        statuses.enterTerminalState();
        streams.close();
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
        refresh();
        service.check(request, client);
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
        refresh();
        service.watch(request, client);
    }
}
