package io.kvcluster.node.peer;

import io.grpc.BindableService;
import io.kvcluster.node.peer.clock.CorrectedClock;
import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.RingTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A {@link PeerNetwork} on real gRPC and real threads. It responds to each read with the key. */
final class GrpcNode implements LocalStoreInfo, RingSource, HlcObserver, PeerRequestHandler, AutoCloseable {
    final String name;
    final SystemEnvironment environment;
    final Clock clock;
    final NodeSecurity security;
    final GrpcTransport transport;
    final List<Loop> coreLoops;
    final PeerNetwork peerNetwork;
    private final String host;
    private final int incarnation;
    volatile String clusterId = "cluster-1";
    volatile boolean responding = true;
    volatile boolean ignoredRequest;

    GrpcNode(String name, String host, int incarnation, Path directory, BindableService... others) throws IOException {
        this(name, host, incarnation, directory, NodeSecurity.none(), others);
    }

    GrpcNode(
            String name, String host, int incarnation, Path directory, NodeSecurity security, BindableService... others)
            throws IOException {
        this.security = security;
        this.name = name;
        this.host = host;
        this.incarnation = incarnation;
        this.environment = new SystemEnvironment(new FileDisk(directory));
        this.clock = environment.clock();
        this.transport =
                new GrpcTransport(new GrpcTransport.Config(host, 0, 1), environment.network(2), security, clock);
        this.coreLoops =
                List.of(environment.newLoop(name + "-core-0", 100_000), environment.newLoop(name + "-core-1", 100_000));
        this.peerNetwork = new PeerNetwork(
                PeerConfig.defaults(),
                new PeerContext(
                        this,
                        this,
                        this,
                        transport,
                        clock,
                        new CorrectedClock(clock),
                        environment.newRandom("peer"),
                        environment.newLoop(name + "-peers", 1_000),
                        coreLoops,
                        TestMemory.ample()));
        peerNetwork.start(this);
        transport.start(List.of(others), PeerPortListener.NONE);
    }

    PeerTarget target() {
        return new PeerTarget(storeId(), name, List.of(host + ":" + transport.port()), 1);
    }

    void linkWith(GrpcNode... others) {
        peerNetwork.setTargets(Arrays.stream(others).map(GrpcNode::target).toList());
    }

    PeerReport report(String peer) {
        return peerNetwork.reports().stream()
                .filter(report -> report.name().equals(peer))
                .findFirst()
                .orElse(new PeerReport("", peer, false, 0, 0, "", 0, false, false, "unknown"));
    }

    boolean isLinkedWith(String peer) {
        return !report(peer).address().isEmpty();
    }

    /** Completes with the record of the response or the name of the failure. */
    CompletableFuture<String> request(String peer, String key) {
        return request(peer, PeerCluster.read(key), 0, 5_000);
    }

    CompletableFuture<String> request(String peer, PeerMessage.Builder request, int loop, long withinMillis) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        coreLoops
                .get(loop)
                .post(() -> peerNetwork.sendRequest(
                        PeerCluster.storeIdOf(peer),
                        request,
                        coreLoops.get(loop),
                        clock.nanos() + withinMillis * 1_000_000,
                        new PeerResponseListener() {
                            @Override
                            public void onResponse(PeerMessage answer) {
                                outcome.complete(
                                        answer.getReadAnswer().getRecord().toStringUtf8());
                            }

                            @Override
                            public void onFailure(PeerFailure why) {
                                outcome.complete(why.name());
                            }
                        }));
        return outcome;
    }

    String requestAndWait(String peer, String key) throws Exception {
        return request(peer, key).get(20, TimeUnit.SECONDS);
    }

    @Override
    public void handle(String fromStoreId, List<PeerMessage> requests, Responder responder) {
        if (responding) {
            coreLoops
                    .get(0)
                    .post(() -> requests.forEach(request -> responder.respond(
                            request.hasWriteRequest()
                                    ? PeerBench.writeResponse(request)
                                    : PeerCluster.responseTo(request))));
        } else {
            ignoredRequest = true;
        }
    }

    @Override
    public long current() {
        return clock.wallMillis() << 16;
    }

    @Override
    public boolean tryObserve(long hlc) {
        return true;
    }

    @Override
    public boolean accepts(long hlc) {
        return true;
    }

    @Override
    public void recordAgreed(long hlc) {}

    @Override
    public @Nullable RingTable table() {
        return null;
    }

    @Override
    public void onRingReceived(String fromStoreId, RingTable ring) {}

    @Override
    public void onRingReported(String storeId, long epoch, String hash) {}

    @Override
    public String name() {
        return name;
    }

    @Override
    public String storeId() {
        return PeerCluster.storeIdOf(name);
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public String address() {
        return host;
    }

    @Override
    public long durableLsn() {
        return 1;
    }

    @Override
    public boolean ready() {
        return true;
    }

    @Override
    public long drainedEpoch() {
        return 0;
    }

    /** Stops like a crashed process: peers see only that the connections close. */
    @Override
    public void close() {
        transport.close();
        environment.close();
    }
}
