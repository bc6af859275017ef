package io.kvcluster.node.rpc.grpc;

import io.grpc.stub.StreamObserver;
import io.kvcluster.node.link.ReplicationEndpoint;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ReplicationServiceGrpc;

/**
 * Implements ReplicationService. Its calls bypass the admission control for clients, so that neither kind of traffic
 * displaces the other. The endpoint bounds the memory of imports.
 */
final class GrpcReplication extends ReplicationServiceGrpc.ReplicationServiceImplBase {
    private final ReplicationEndpoint endpoint;

    GrpcReplication(ReplicationEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public void handshake(HandshakeRequest request, StreamObserver<ClusterDescription> caller) {
        caller.onNext(endpoint.describe(request));
        caller.onCompleted();
    }

    @Override
    public void import_(ImportRequest request, StreamObserver<ImportResponse> caller) {
        endpoint.importRecords(request, response -> {
            caller.onNext(response);
            caller.onCompleted();
        });
    }
}
