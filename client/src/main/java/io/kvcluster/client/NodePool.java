package io.kvcluster.client;

import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.StandaloneRing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The known nodes and the routing of requests to them.
 *
 * <p>As long as any node is connected, requests go only to connected nodes: the key's replicas (primary first), then
 * other members, then seeds. A node whose advertised address is unreachable is therefore never chosen and causes no
 * delay. A node that warms up comes after all healthy members.
 *
 * <p>Thread-safe. Only {@link Discovery} changes the topology.
 */
final class NodePool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodePool.class);

    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FORWARDING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Function<Address, Connection> connector;
    private final KvClientConfig config;
    private final LongSupplier nanoTime;
    private final CredentialChanges credentials;
    private final List<Node> seeds;
    private final Map<Address, Node> byAddress = new ConcurrentHashMap<>();
    private final AtomicReference<Topology> topology = new AtomicReference<>(Topology.UNKNOWN);
    private final CompletableFuture<Ring> firstRing = new CompletableFuture<>();
    private final AtomicInteger nextSeed = new AtomicInteger();
    /**
     * Leaders learned from redirects, by partition. In single-leader mode, the leader is not always the first replica.
     */
    private final Map<Integer, Node> leaders = new ConcurrentHashMap<>();

    private volatile long forwardUntil;
    private volatile boolean closed;

    NodePool(
            KvClientConfig config,
            Function<Address, Connection> connector,
            CredentialChanges credentials,
            LongSupplier nanoTime) {
        this.credentials = credentials;
        this.config = config;
        this.connector = connector;
        this.nanoTime = nanoTime;
        this.forwardUntil = nanoTime.getAsLong();
        this.seeds = config.seeds().stream().map(this::node).toList();
    }

    Topology topology() {
        return topology.get();
    }

    CompletionStage<Ring> firstRing() {
        return firstRing;
    }

    CredentialChanges credentials() {
        return credentials;
    }

    /**
     * Returns whether another attempt may succeed. A failed TLS handshake or a wrong port is final only if no other node
     * is left, because one address may lead to another cluster or to a pod that has no certificate yet. A port that has
     * worked before is not wrong: a proxy may respond in HTTP while it has no backend.
     */
    boolean mayRetry(CallFailure failure, Node failed, Set<Node> tried) {
        boolean wrongPort = failure.reason().equals(ClientReason.WRONG_PORT.name());
        if (failure.retryable() || (wrongPort && failed.wasConnected())) {
            return true;
        }
        return (wrongPort || failure.reason().equals(ClientReason.TLS_FAILED.name()))
                && all().stream()
                        .anyMatch(node -> !node.equals(failed)
                                && !tried.contains(node)
                                && (node.isReady() || seeds.contains(node)));
    }

    /**
     * Returns whether the client depends on this seed, which is not a member's own address. It may then be a load balancer,
     * whose next connection leads to another member.
     */
    boolean isOnlyRoute(Node node) {
        Topology known = topology.get();
        return seeds.contains(node)
                && known.nodesByStore().size() > 1
                && !known.nodesByStore().containsValue(node)
                && all().stream().noneMatch(other -> !other.equals(node) && other.isResponsive());
    }

    List<Node> seeds() {
        return seeds;
    }

    /** Returns all known nodes, including the seeds. */
    Collection<Node> all() {
        return byAddress.values();
    }

    /** Returns whether the node is still a seed or a member. */
    boolean contains(Node node) {
        return node.equals(byAddress.get(node.address()));
    }

    /**
     * Chooses the node for the next attempt on a key.
     *
     * @param tried nodes on which this operation has failed; chosen only as a last resort
     */
    Node choose(byte[] key, Set<Node> tried) {
        return choose(key, false, tried);
    }

    /** @param needsLeader the leader of the key's Raft log serves the request, so its preferred leader comes first */
    Node choose(byte[] key, boolean needsLeader, Set<Node> tried) {
        Topology known = topology.get();
        if (known.ring().isPresent()) {
            Ring ring = known.ring().get();
            int partition = ring.partitionOf(key);
            Node leader = leaders.get(partition);
            if (leader != null && leader.isUsableAsLeader() && !tried.contains(leader)) {
                return leader;
            }
            List<Member> replicas =
                    ring.replicas(needsLeader ? ring.log(partition).head() : partition);
            Node node = firstOf(replicas, known, tried, Node::isHealthy);
            node = node != null ? node : firstOf(ring.members(), known, tried, Node::isHealthy);
            node = node != null ? node : firstOf(replicas, known, tried, Node::isResponsive);
            if (node != null) {
                return node;
            }
        }
        return chooseAny(tried);
    }

    private static @Nullable Node firstOf(
            List<Member> members, Topology known, Set<Node> tried, Predicate<Node> usable) {
        for (Member member : members) {
            Node node = known.nodesByStore().get(member.getStoreId());
            // A lost store's address leads to its replacement, which is busy healing and would only forward the
            // request.
            if (node != null && !member.getDiskGone() && usable.test(node) && !tried.contains(node)) {
                return node;
            }
        }
        return null;
    }

    /**
     * Records the leader that a redirect named for the key's partition. Later requests try it first.
     *
     * @return whether the leader is currently usable
     */
    boolean recordLeader(byte[] key, String name) {
        Topology known = topology.get();
        Node leader = known.node(name);
        if (leader == null || leader.isUnreachable()) {
            forwardUntil = nanoTime.getAsLong() + FORWARDING_NANOS;
        }
        if (leader == null || known.ring().isEmpty()) {
            return false;
        }
        leaders.put(known.ring().get().partitionOf(key), leader);
        return leader.isUsableAsLeader();
    }

    /**
     * Returns whether writes should request forwarding by followers. This is enabled for 5 s after a redirect to an
     * unreachable leader.
     */
    boolean forwardsToLeader() {
        return forwardUntil - nanoTime.getAsLong() > 0;
    }

    /** Chooses an untried node that is healthy or at least responsive, otherwise any connected node, otherwise a seed. */
    Node chooseAny(Set<Node> tried) {
        Topology known = topology.get();
        if (known.ring().filter(StandaloneRing::is).isPresent()) {
            // Any other seed has other data.
            return known.nodesByStore().values().iterator().next();
        }
        List<Node> ready = new ArrayList<>();
        for (Node node : membersAndSeeds()) {
            if (node.isReady()) {
                if (node.isHealthy() && !tried.contains(node)) {
                    return node;
                }
                ready.add(node);
            }
        }
        for (Node node : ready) {
            if (node.isResponsive() && !tried.contains(node)) {
                return node;
            }
        }
        int index = Math.floorMod(nextSeed.getAndIncrement(), 1 << 20);
        return ready.isEmpty() ? seeds.get(index % seeds.size()) : ready.get(index % ready.size());
    }

    /** Forgets the redirects to nodes that have lost their connection, because a restart ends their leadership. */
    void forgetDisconnectedLeaders() {
        leaders.values().removeIf(leader -> !leader.isReady());
    }

    /** Returns the node of the member with this store ID. */
    Optional<Node> member(String storeId) {
        return Optional.ofNullable(topology.get().nodesByStore().get(storeId));
    }

    /**
     * Installs a ring and the members' current addresses, unless the ring is older than the current one. The responding
     * node keeps its previously known address, because the address that it reports for itself may be valid only inside
     * the cluster. A standalone node has the address at which it was queried.
     */
    void update(Ring ring, List<NodeView> views, String responder, Node queried) {
        Topology before = topology.get();
        boolean standalone = StandaloneRing.is(ring);
        if (ring.epoch() < before.epoch() && !standalone) {
            return;
        }
        Map<String, String> addresses = new HashMap<>();
        ring.members().forEach(member -> addresses.put(member.getStoreId(), member.getAddress()));
        views.stream()
                .filter(view -> addresses.containsKey(view.getStoreId())
                        && !view.getAddress().isEmpty())
                .forEach(view -> addresses.put(view.getStoreId(), view.getAddress()));
        Map<String, Node> byStore = new LinkedHashMap<>();
        for (NodeView view : views) {
            Node knownBefore = before.nodesByStore().get(view.getStoreId());
            if (view.getName().equals(responder) && knownBefore != null) {
                addresses.put(view.getStoreId(), knownBefore.address().toString());
            }
        }
        for (Member member : ring.members()) {
            Address forward = standalone ? queried.address() : config.forwards().get(member.getName());
            if (forward != null) {
                addresses.put(member.getStoreId(), forward.toString());
            }
        }
        addresses.forEach((storeId, address) -> parseAddress(address).ifPresent(at -> byStore.put(storeId, node(at))));
        views.forEach(view ->
                Optional.ofNullable(byStore.get(view.getStoreId())).ifPresent(node -> applyState(view, node, before)));
        views.stream()
                .filter(NodeView::getUp)
                .map(view -> byStore.get(view.getStoreId()))
                .filter(node -> node != null && !node.isReady())
                .forEach(Node::reconnect);
        topology.set(new Topology(Optional.of(ring), byStore, views));
        if (ring.epoch() > before.epoch()) {
            leaders.clear();
        }
        shutDownAllExcept(byStore.values());
        firstRing.complete(ring);
    }

    /** A member that is down, new or at a new address has probably just started when it responds. */
    private void applyState(NodeView view, Node node, Topology before) {
        boolean moved =
                before.ring().isPresent() && !node.equals(before.nodesByStore().get(view.getStoreId()));
        if (moved || (!view.getUp() && !node.isReady())) {
            node.markSuspect();
        }
        if (view.getWarmingUp()) {
            node.setServing(false);
        }
    }

    /** Updates only the member states, if the responding node has no ring or one that this client cannot parse. */
    void update(List<NodeView> views) {
        Topology before = topology.get();
        topology.set(new Topology(before.ring(), before.nodesByStore(), views));
    }

    private Optional<Address> parseAddress(String address) {
        try {
            return Optional.of(Address.parse(address, config.nodePort()));
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring a member with an invalid address: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private List<Node> membersAndSeeds() {
        Topology known = topology.get();
        List<Node> nodes = new ArrayList<>(known.nodesByStore().values());
        nodes.addAll(seeds);
        return nodes;
    }

    private Node node(Address address) {
        Node node = byAddress.computeIfAbsent(address, this::connect);
        if (closed) {
            node.close(); // A refresh may finish after the client was closed.
        }
        return node;
    }

    private Node connect(Address address) {
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < config.channelsPerNode(); i++) {
            connections.add(connector.apply(address));
        }
        Node node = new Node(address, connections, credentials, nanoTime);
        node.reconnect();
        return node;
    }

    private void shutDownAllExcept(Collection<Node> members) {
        Set<Node> kept = new HashSet<>(members);
        kept.addAll(seeds);
        for (Node node : List.copyOf(byAddress.values())) {
            if (!kept.contains(node)) {
                byAddress.remove(node.address());
                node.shutdown();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        byAddress.values().forEach(Node::close);
        try {
            for (Node node : byAddress.values()) {
                node.awaitClosed(CLOSE_NANOS);
            }
        } catch (InterruptedException unused) {
            Thread.currentThread().interrupt();
        }
    }
}
