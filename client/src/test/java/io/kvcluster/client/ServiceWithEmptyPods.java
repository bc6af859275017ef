package io.kvcluster.client;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.GetRingResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A loopback address that, like a Kubernetes Service, sends each connection to one pod: two of every three go to a pod without a ring. */
public final class ServiceWithEmptyPods implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Server emptyPod;
    private final ServerSocket service;

    public ServiceWithEmptyPods(Address survivor) throws IOException {
        emptyPod = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
                .addService(new NoRing())
                .directExecutor()
                .build()
                .start();
        service = new ServerSocket(0, 0, LOOPBACK);
        Thread.ofVirtual().start(() -> accept(survivor.port()));
    }

    public String address() {
        return "127.0.0.1:" + service.getLocalPort();
    }

    private void accept(int survivorPort) {
        try {
            for (int connection = 1; !service.isClosed(); connection++) {
                Socket client = service.accept();
                Socket pod = new Socket(LOOPBACK, connection % 3 == 0 ? survivorPort : emptyPod.getPort());
                Thread.ofVirtual().start(() -> copy(client, pod));
                Thread.ofVirtual().start(() -> copy(pod, client));
            }
        } catch (IOException _) {
            // The test has closed the service.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // The other direction has closed the sockets.
        }
    }

    @Override
    public void close() throws IOException {
        service.close();
        emptyPod.shutdownNow();
    }

    private static final class NoRing extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getRing(GetRingRequest request, StreamObserver<GetRingResponse> observer) {
            observer.onError(Status.UNAVAILABLE.withDescription("no ring").asException());
        }

        @Override
        public void getNodes(GetNodesRequest request, StreamObserver<GetNodesResponse> observer) {
            observer.onNext(GetNodesResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }
}
