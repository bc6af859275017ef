package io.kvcluster.node.rpc.grpc;

import io.grpc.stub.StreamObserver;
import io.kvcluster.node.rpc.ClientRing;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.RequestRules;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.GetMappingRequest;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.GetRingResponse;
import io.kvcluster.proto.ring.RingTable;
import java.util.Optional;

/** Implements ClusterService from the node's published snapshots. */
final class GrpcCluster extends ClusterServiceGrpc.ClusterServiceImplBase {
    private final NodeInfo info;
    private final ClusterView cluster;

    GrpcCluster(NodeInfo info, ClusterView cluster) {
        this.info = info;
        this.cluster = cluster;
    }

    @Override
    public void getRing(GetRingRequest request, StreamObserver<GetRingResponse> client) {
        respond(
                cluster.ring()
                        .map(ring -> ClientRing.of(
                                ring, request.getIncludeRecovery(), request.getIncludeLink(), request.getIncludeLogs()))
                        .map(ring -> GetRingResponse.newBuilder().setRing(ring).build()),
                client);
    }

    @Override
    public void getNodes(GetNodesRequest request, StreamObserver<GetNodesResponse> client) {
        GetNodesResponse nodes = GetNodesResponse.newBuilder()
                .addAllNodes(cluster.nodes())
                .setRingEpoch(cluster.ring().map(RingTable::getEpoch).orElse(0L))
                .setAsked(info.name())
                .build();
        respond(Optional.of(nodes), client);
    }

    @Override
    public void getMapping(GetMappingRequest request, StreamObserver<GetMappingResponse> client) {
        respond(cluster.mapping(RequestRules.key(request.getKey().toByteArray())), client);
    }

    private static <A> void respond(Optional<A> response, StreamObserver<A> client) {
        if (response.isEmpty()) {
            client.onError(GrpcProblems.exception(Problem.noRing()));
            return;
        }
        client.onNext(response.get());
        client.onCompleted();
    }
}
