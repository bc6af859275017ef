package io.kvcluster.node.rpc.grpc;

import io.grpc.stub.StreamObserver;
import io.kvcluster.node.link.ReplicationEndpoint;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ReplicationServiceGrpc;
import io.kvcluster.security.Certificates;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements ReplicationService. Its calls bypass the admission control for clients, so that neither kind of traffic
 * displaces the other. The endpoint bounds the memory of imports.
 */
final class GrpcReplication extends ReplicationServiceGrpc.ReplicationServiceImplBase {
    /** Differs from the empty list of an earlier release, whose trusted CAs are unknown. */
    private static final List<String> NO_CAS = List.of("none");

    private final ReplicationEndpoint endpoint;
    private final Supplier<Optional<List<String>>> trustedCas;

    GrpcReplication(ReplicationEndpoint endpoint, NodeSecurity security) {
        this.endpoint = endpoint;
        this.trustedCas = security.derive(volume -> volume.link().stream()
                .flatMap(link -> link.trust().stream())
                .map(Certificates::fingerprint)
                .toList());
    }

    @Override
    public void handshake(HandshakeRequest request, StreamObserver<ClusterDescription> caller) {
        List<String> trusted = trustedCas.get().filter(cas -> !cas.isEmpty()).orElse(NO_CAS);
        caller.onNext(
                endpoint.describe(request).toBuilder().addAllTrustedCas(trusted).build());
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
