package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayResponse;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The relay service of a {@link FakeCluster}. It reaches every member that is running. */
final class FakeRelay extends RelayServiceGrpc.RelayServiceImplBase {
    private final FakeCluster cluster;

    FakeRelay(FakeCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void relay(RelayRequest request, StreamObserver<RelayResponse> client) {
        FakeNode member = cluster.nodes().stream()
                .filter(node -> node.storeId().equals(request.getStoreId()))
                .findFirst()
                .orElseThrow();
        if (!cluster.isRunning(member.index)) {
            client.onError(FakeNode.error(Status.Code.UNKNOWN, Reason.PEER_LOST));
            return;
        }
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .addService(member.kv)
                .addService(member.cluster)
                .addService(member.repair)
                .directExecutor()
                .build();
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name).directExecutor().build();
        MethodDescriptor<?, ?> method = server.getImmutableServices().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .filter(each -> each.getFullMethodName().equals(request.getMethod()))
                .findFirst()
                .orElseThrow();
        try {
            server.start();
            client.onNext(RelayResponse.newBuilder()
                    .setResponse(call(channel, method, request.getRequest()))
                    .build());
            client.onCompleted();
        } catch (StatusRuntimeException failed) {
            client.onError(failed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static <Q, R> ByteString call(ManagedChannel channel, MethodDescriptor<Q, R> method, ByteString request)
            throws IOException {
        R response = ClientCalls.blockingUnaryCall(
                channel, method, CallOptions.DEFAULT, method.parseRequest(request.newInput()));
        return ByteString.readFrom(method.streamResponse(response));
    }
}
