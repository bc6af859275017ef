package io.kvcluster.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayResponse;
import io.kvcluster.proto.kv.RelayServiceGrpc;

/** The relay service of a {@link FakeCluster}. It relays only Get. */
final class FakeRelay extends RelayServiceGrpc.RelayServiceImplBase {
    private final FakeCluster cluster;
    private volatile boolean enabled;

    FakeRelay(FakeCluster cluster) {
        this.cluster = cluster;
    }

    void enable() {
        enabled = true;
    }

    @Override
    public void relay(RelayRequest request, StreamObserver<RelayResponse> client) {
        if (!enabled) {
            super.relay(request, client);
            return;
        }
        FakeNode member = cluster.nodes().stream()
                .filter(node -> node.storeId().equals(request.getStoreId()))
                .findFirst()
                .orElseThrow();
        try {
            member.kv.get(GetRequest.parseFrom(request.getRequest()), new StreamObserver<>() {
                @Override
                public void onNext(GetResponse response) {
                    client.onNext(RelayResponse.newBuilder()
                            .setResponse(response.toByteString())
                            .build());
                }

                @Override
                public void onError(Throwable error) {
                    client.onError(error);
                }

                @Override
                public void onCompleted() {
                    client.onCompleted();
                }
            });
        } catch (InvalidProtocolBufferException malformed) {
            client.onError(malformed);
        }
    }
}
