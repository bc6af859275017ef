package io.kvcluster.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.StandaloneRing;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the topology in {@link NodePool} up to date. A refresh runs at startup, when a response reports a newer ring
 * epoch, shortly after a failure, every second while a member is disconnected, and otherwise every 30 seconds. At most
 * one refresh runs at a time.
 */
final class Discovery {
    static final long TICK_MILLIS = 500;
    static final GetRingRequest RING_REQUEST = GetRingRequest.newBuilder()
            .setIncludeLink(true)
            .setIncludeLogs(true)
            .build();
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FAST_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SLOW_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private final NodePool nodes;
    private final LongSupplier nanoTime;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Set<Node> failed = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Node lastQueried;
    private volatile boolean refreshRequested = true;
    private volatile long lastRefreshNanos;
    private volatile @Nullable AccessError accessError;
    private volatile @Nullable CallFailure lastFailure;

    /** The rejection of a refresh because of the client's credentials or permissions. */
    record AccessError(CallFailure failure, long atNanos) {}

    Discovery(NodePool nodes, LongSupplier nanoTime) {
        this.nodes = nodes;
        this.nanoTime = nanoTime;
        this.lastRefreshNanos = nanoTime.getAsLong();
    }

    void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Refreshes from the given node if its response reported a newer ring epoch. An epoch of 0 is ignored. */
    void onRingEpoch(long ringEpoch, Node node) {
        if (ringEpoch > nodes.topology().epoch()) {
            refreshRequested = true; // A refresh that is already running may return the older ring.
            refresh(node);
        }
    }

    /** Refreshes from any node if the epoch is newer than the client's. */
    void onRingEpoch(long ringEpoch) {
        if (ringEpoch > nodes.topology().epoch()) {
            refreshRequested = true;
            refresh(nodes.chooseAny(nodesToSkip()));
        }
    }

    /** Returns the access error that no successful refresh has followed, if any. */
    Optional<AccessError> accessError() {
        return Optional.ofNullable(accessError);
    }

    /** Returns the failure of the latest refresh, if it failed. */
    Optional<CallFailure> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /** Requests a refresh at the next tick. */
    void requestRefresh() {
        refreshRequested = true;
    }

    private void tick() {
        nodes.forgetDisconnectedLeaders();
        nodes.seeds().stream().filter(nodes::isOnlyRoute).forEach(Node::reconnectEagerly);
        nodes.all().forEach(Node::reconnect);
        nodes.all().stream().filter(Node::beginProbe).forEach(this::probe);
        Topology known = nodes.topology();
        boolean settled = known.ring().isPresent()
                && known.nodesByStore().values().stream().allMatch(Node::isReady);
        long idle = nanoTime.getAsLong() - lastRefreshNanos;
        if (refreshRequested || idle >= (settled ? SLOW_REFRESH_NANOS : FAST_REFRESH_NANOS)) {
            refresh(nodes.chooseAny(nodesToSkip()));
        }
    }

    /**
     * Returns the nodes to skip in the next refresh. Refreshes rotate because a node reports its peers' addresses more
     * reliably than its own.
     */
    private Set<Node> nodesToSkip() {
        Set<Node> skipped = new HashSet<>(failed);
        Optional.ofNullable(lastQueried).ifPresent(skipped::add);
        return skipped;
    }

    /** Asks the node itself whether it wants clients, because its peers learn of a change later. */
    private void probe(Node node) {
        node.sendUntraced(HealthCheck.METHOD, Empty.getDefaultInstance(), TIMEOUT_NANOS, response -> {
            switch (response) {
                case UnaryCall.CallResult.Success(Int32Value status, Node unused) -> {
                    node.setServing(HealthCheck.isServing(status));
                    if (!HealthCheck.isServing(status)) {
                        tryAnotherMember(node);
                    }
                }
                // A proxy may not offer the health service.
                case UnaryCall.CallResult.Failed(CallFailure failure, Node unused)
                when !failure.retryable() -> node.setServing(true);
                case UnaryCall.CallResult.Failed<Int32Value> unused -> {
                    node.markSuspect();
                    tryAnotherMember(node);
                }
            }
            if (node.isSuspect()) {
                probeWithRead(node);
            } else {
                node.onProbeResult(false);
            }
        });
    }

    /**
     * Probes a suspect node with a quorum read, which exercises the normal request path. A node that has just started
     * or is cut off from its peers may respond to simpler requests long before it can serve, and writes sent to it
     * would have an unknown outcome. Each probe uses a different key, because some partitions may lack a quorum even if
     * this node is healthy.
     */
    private void probeWithRead(Node node) {
        GetRequest read = GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("kvcluster.probe." + nanoTime.getAsLong()))
                .setConsistency(Consistency.QUORUM)
                .build();
        node.sendUntraced(KvServiceGrpc.getGetMethod(), read, TIMEOUT_NANOS, response -> {
            boolean serves = true;
            if (response instanceof UnaryCall.CallResult.Failed<GetResponse>(CallFailure failure, Node unused)) {
                serves = failure.isNotFound() || failure.isAccessError();
                // New connections would add to an overload.
                if (!serves && !failure.reason().equals(Reason.OVERLOADED.name())) {
                    tryAnotherMember(node);
                }
            }
            node.onProbeResult(serves);
        });
    }

    /** A load balancer keeps a connection with its member, even after it has stopped choosing that member. */
    private void tryAnotherMember(Node node) {
        if (node.isReady() && nodes.isOnlyRoute(node)) {
            node.redial();
        }
    }

    private void refresh(Node node) {
        if (running.compareAndSet(false, true)) {
            refreshRequested = false;
            lastQueried = node;
            node.sendUntraced(ClusterServiceGrpc.getGetRingMethod(), RING_REQUEST, TIMEOUT_NANOS, answer -> {
                switch (answer) {
                    case UnaryCall.CallResult.Success(var response, Node at) -> fetchNodes(response.getRing(), at);
                    case UnaryCall.CallResult.Failed(CallFailure failure, Node at) -> onRefreshFailure(failure, at);
                }
            });
        }
    }

    private void fetchNodes(RingTable table, Node node) {
        node.sendUntraced(
                ClusterServiceGrpc.getGetNodesMethod(), GetNodesRequest.getDefaultInstance(), TIMEOUT_NANOS, answer -> {
                    switch (answer) {
                        case UnaryCall.CallResult.Success(GetNodesResponse response, Node at) -> {
                            accessError = null;
                            lastFailure = null;
                            updateTopology(table, response, at);
                            failed.clear();
                            finishRefresh();
                        }
                        case UnaryCall.CallResult.Failed(CallFailure failure, Node at) -> onRefreshFailure(failure, at);
                    }
                });
    }

    private void updateTopology(RingTable table, GetNodesResponse response, Node node) {
        List<NodeView> views = response.getNodesList();
        switch (Ring.of(table)) {
            case RingCheck.Valid(Ring ring) -> {
                if (isOfThisCluster(ring, node)) {
                    nodes.update(ring, views, response.getAsked(), node);
                }
            }
            case RingCheck.Invalid invalid -> {
                if (table.getEpoch() > 0) {
                    LOG.warn(
                            "{} sent a ring that this client cannot parse; requests are not routed by key: {}",
                            node,
                            invalid.message());
                }
                nodes.update(views);
            }
        }
    }

    private boolean isOfThisCluster(Ring ring, Node node) {
        Topology topology = nodes.topology();
        boolean sameAddress = topology.nodesByStore().containsValue(node);
        boolean other = topology.ring()
                .filter(known -> !known.clusterId().equals(ring.clusterId()))
                // A container gets a new store whenever it is recreated without its volume.
                .filter(known -> !(sameAddress && StandaloneRing.is(known) && StandaloneRing.is(ring)))
                .isPresent();
        if (other) {
            LOG.warn("{} belongs to another cluster (id {}); ignoring its ring", node, ring.clusterId());
        }
        return !other;
    }

    private void onRefreshFailure(CallFailure failure, Node node) {
        LOG.debug("failed to fetch the ring from {}: {}", node, failure.message());
        lastFailure = failure;
        boolean rejected = failure.isAccessError() && !nodes.mayRetry(failure, node, failed);
        if (rejected) {
            accessError = new AccessError(failure, nanoTime.getAsLong());
        }
        if (!failed.add(node) || failed.size() >= nodes.all().size()) {
            failed.clear();
        }
        if (!rejected) {
            refreshRequested = true;
        }
        finishRefresh();
    }

    private void finishRefresh() {
        lastRefreshNanos = nanoTime.getAsLong();
        running.set(false);
    }
}
