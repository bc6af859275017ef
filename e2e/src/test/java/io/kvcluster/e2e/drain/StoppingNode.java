package io.kvcluster.e2e.drain;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.MetricsView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.RepairAccess;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.SystemClock;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.ring.RingTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A real gRPC server with a fake handler that counts the writes of each key and can hold back its responses. */
final class StoppingNode implements AutoCloseable {
    private static final AtomicLong VERSIONS = new AtomicLong(1L << 60);

    private final String name;
    private final Map<Key, AtomicInteger> applied;
    private final Queue<Runnable> heldResponses = new ConcurrentLinkedQueue<>();
    private final EventLoops eventLoops;
    private volatile boolean holding;
    private final int port;
    private GrpcApiServer server;

    /** @param applied the number of writes of each key, shared by all nodes */
    StoppingNode(String name, Map<Key, AtomicInteger> applied) throws IOException {
        this.name = name;
        this.applied = applied;
        this.eventLoops = new EventLoops(name, 1, Throwable::printStackTrace);
        this.server = start(0);
        this.port = server.port();
    }

    private GrpcApiServer start(int port) throws IOException {
        return GrpcApiServer.start(
                ListenAddresses.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                eventLoops,
                new RpcBackend(
                        new NodeInfo("drained", name, "test"),
                        request -> {
                            if (request instanceof ClientRequest.Execute(var command, var done)) {
                                handle(command, done);
                            } else {
                                request.refuse(new Outcome.NotApplied(Reason.NO_RING, true, "no keys"));
                            }
                        },
                        new NoRing(),
                        () -> new HealthView.Health(NodeStatus.Phase.SERVING, ""),
                        _ -> new MetricsView.Page("text/plain", new byte[0])),
                new NoRepair(),
                (_, done) -> done.accept(ReadArchiveResponse.getDefaultInstance()),
                Optional.empty(),
                new SystemClock(),
                RpcLimits.of(new MemoryBudget(256L << 20, 256L << 20, new SystemClock()), new SystemClock()),
                ClientSecurity.none());
    }

    private void handle(Command command, Consumer<Outcome> done) {
        Outcome.ServingInfo service = new Outcome.ServingInfo(name, ConsistencyLevel.QUORUM, 2, 0);
        Outcome outcome = switch (command) {
            case Command.Get _ -> new Outcome.Read(List.of(), new byte[0], service);
            case Command.Put put -> written(put.key(), service);
            case Command.Delete delete -> written(delete.key(), service);
            case Command.Txn _ -> throw new AssertionError("the drain tests send no transactions");
        };
        if (holding) {
            heldResponses.add(() -> done.accept(outcome));
        } else {
            done.accept(outcome);
        }
    }

    private Outcome written(Key key, Outcome.ServingInfo service) {
        applied.computeIfAbsent(key, _ -> new AtomicInteger()).incrementAndGet();
        return new Outcome.Applied(VERSIONS.incrementAndGet(), new byte[0], service);
    }

    int port() {
        return port;
    }

    /** Returns the number of requests in flight, including open sessions. */
    int requests() {
        return server.inFlightRequests();
    }

    /** Holds back responses until {@link #releaseResponses} is called. */
    void holdResponses() {
        holding = true;
    }

    int heldResponseCount() {
        return heldResponses.size();
    }

    void releaseResponses() {
        holding = false;
        for (Runnable answer = heldResponses.poll(); answer != null; answer = heldResponses.poll()) {
            answer.run();
        }
    }

    /** Shuts down gracefully. The result is true if every request completed within the grace period. */
    CompletableFuture<Boolean> stop(Duration grace) {
        GrpcApiServer stopping = server;
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        stopping.beginDrain();
                        return stopping.stop(grace);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    /** Restarts the stopped server on the same port. */
    void restart() throws IOException {
        server = start(port);
    }

    @Override
    public void close() throws InterruptedException {
        releaseResponses();
        server.stop(Duration.ZERO);
        eventLoops.close();
    }

    /** Without a ring, clients use their seeds in order. */
    private static final class NoRing implements ClusterView {
        @Override
        public Optional<RingTable> ring() {
            return Optional.empty();
        }

        @Override
        public List<NodeView> nodes() {
            return List.of();
        }

        @Override
        public Optional<String> leader() {
            return Optional.empty();
        }

        @Override
        public Optional<GetMappingResponse> mapping(Key key) {
            return Optional.empty();
        }
    }

    private static final class NoRepair implements RepairAccess {
        @Override
        public RepairResponse startRepair(RepairRequest request) {
            return RepairResponse.newBuilder().setRefused("nothing to repair").build();
        }

        @Override
        public void getRepair(GetRepairRequest request, Consumer<GetRepairResponse> done) {
            done.accept(GetRepairResponse.getDefaultInstance());
        }
    }
}
