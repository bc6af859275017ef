package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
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
 * Keeps the topology in {@link Nodes} up to date. A refresh runs at startup, when a response reports a newer ring
 * epoch, shortly after a failure, every second while a member is disconnected, and otherwise every 30 seconds. At most
 * one refresh runs at a time.
 */
final class Discovery {
    static final long TICK_MILLIS = 500;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long UNSETTLED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private final Nodes nodes;
    private final LongSupplier nanoTime;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Set<Node> failed = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Node lastAsked;
    private volatile boolean wanted = true;
    private volatile long lastEnd;

    Discovery(Nodes nodes, LongSupplier nanoTime) {
        this.nodes = nodes;
        this.nanoTime = nanoTime;
        this.lastEnd = nanoTime.getAsLong();
    }

    void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Refreshes from the given node if its response reported a newer ring epoch. An epoch of 0 is ignored. */
    void heard(long ringEpoch, Node node) {
        if (ringEpoch > nodes.topology().epoch()) {
            wanted = true; // A refresh that is already running may return the older ring.
            refresh(node);
        }
    }

    /** Refreshes from any node if the epoch is newer than the client's. */
    void heard(long ringEpoch) {
        if (ringEpoch > nodes.topology().epoch()) {
            wanted = true;
            refresh(nodes.chooseAny(Set.of()));
        }
    }

    /** Requests a refresh at the next tick. */
    void want() {
        wanted = true;
    }

    private void tick() {
        nodes.all().forEach(Node::nudge);
        nodes.all().stream().filter(Node::beginProbe).forEach(this::probe);
        Topology known = nodes.topology();
        boolean settled = known.ring().isPresent()
                && known.nodesByStore().values().stream().allMatch(Node::isReady);
        long idle = nanoTime.getAsLong() - lastEnd;
        if (wanted || idle >= (settled ? SETTLED_NANOS : UNSETTLED_NANOS)) {
            refresh(nodes.chooseAny(notAgain()));
        }
    }

    /**
     * Returns the nodes to skip in the next refresh. Refreshes rotate because a node reports its peers' addresses more
     * reliably than its own.
     */
    private Set<Node> notAgain() {
        Set<Node> not = new HashSet<>(failed);
        Optional.ofNullable(lastAsked).ifPresent(not::add);
        return not;
    }

    /**
     * Probes a suspect node with a quorum read, which exercises the normal request path. A node that has just started
     * or is cut off from its peers may respond to simpler requests long before it can serve, and writes sent to it
     * would have an unknown outcome. Each probe uses a different key, because some partitions may lack a quorum even if
     * this node is healthy.
     */
    private void probe(Node node) {
        GetRequest read = GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("kvcluster.probe." + nanoTime.getAsLong()))
                .setConsistency(Consistency.QUORUM)
                .build();
        node.send(
                KvServiceGrpc.getGetMethod(),
                read,
                TIMEOUT_NANOS,
                answer -> node.probed(
                        switch (answer) {
                            case UnaryCall.Answer.Got<GetResponse> _ -> true;
                            case UnaryCall.Answer.Missed<GetResponse>(CallFailure failure, Node _) ->
                                failure.isNotFound();
                        }));
    }

    private void refresh(Node node) {
        if (running.compareAndSet(false, true)) {
            wanted = false;
            lastAsked = node;
            node.send(
                    ClusterServiceGrpc.getGetRingMethod(),
                    GetRingRequest.getDefaultInstance(),
                    TIMEOUT_NANOS,
                    answer -> {
                        switch (answer) {
                            case UnaryCall.Answer.Got(var response, Node at) -> askNodes(response.getRing(), at);
                            case UnaryCall.Answer.Missed(CallFailure failure, Node at) -> missed(failure, at);
                        }
                    });
        }
    }

    private void askNodes(RingTable table, Node node) {
        node.send(
                ClusterServiceGrpc.getGetNodesMethod(), GetNodesRequest.getDefaultInstance(), TIMEOUT_NANOS, answer -> {
                    switch (answer) {
                        case UnaryCall.Answer.Got(GetNodesResponse response, Node at) -> {
                            adopt(table, response, at);
                            failed.clear();
                            end();
                        }
                        case UnaryCall.Answer.Missed(CallFailure failure, Node at) -> missed(failure, at);
                    }
                });
    }

    private void adopt(RingTable table, GetNodesResponse response, Node node) {
        List<NodeView> views = response.getNodesList();
        switch (Ring.of(table)) {
            case RingCheck.Valid(Ring ring) -> {
                if (isOfThisCluster(ring, node)) {
                    nodes.adopt(ring, views, response.getAsked());
                }
            }
            case RingCheck.Invalid invalid -> {
                if (table.getEpoch() > 0) {
                    LOG.warn(
                            "{} sent a ring that this client cannot parse; requests are not routed by key: {}",
                            node,
                            invalid.message());
                }
                nodes.adopt(views);
            }
        }
    }

    private boolean isOfThisCluster(Ring ring, Node node) {
        boolean other = nodes.topology()
                .ring()
                .filter(known -> !known.clusterId().equals(ring.clusterId()))
                .isPresent();
        if (other) {
            LOG.warn("{} belongs to another cluster (id {}); ignoring its ring", node, ring.clusterId());
        }
        return !other;
    }

    private void missed(CallFailure failure, Node node) {
        LOG.debug("failed to fetch the ring from {}: {}", node, failure.message());
        if (!failed.add(node) || failed.size() >= nodes.all().size()) {
            failed.clear();
        }
        wanted = true;
        end();
    }

    private void end() {
        lastEnd = nanoTime.getAsLong();
        running.set(false);
    }
}
