package io.kvcluster.node.seams;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A simulated network with TCP semantics. Each frame has a seeded random delay. Frames are ordered per link and
 * direction, but not across links, and are never duplicated. A link is not ready while its window of in-flight frames
 * is full.
 *
 * <p>Packet loss appears as a long retransmission delay. A partition drops nothing: frames arrive after it heals,
 * unless the link breaks first. Links across a partition are therefore half-open.
 */
public final class SimNetwork<F> {
    private static final long CONNECT_TIMEOUT_NANOS = 2_000_000_000L;
    private static final long RETRANSMISSION_NANOS = 200_000_000L;

    private final SimWorld world;
    private final RandomGenerator random;
    private final Map<String, SimTransport<F>> hosts = new LinkedHashMap<>();
    private final Set<Direction> partitioned = new HashSet<>();
    private final Map<Direction, Long> slow = new HashMap<>();
    private final Map<Direction, Long> latencies = new HashMap<>();
    private final List<SimLink<F>> links = new ArrayList<>();
    private Set<String> isolated = Set.of();
    private long minDelayNanos = 100_000;
    private long maxDelayNanos = 1_000_000;
    private int window = 16;
    private int lossPerMillion;
    private long linksCreated;
    private FrameObserver<F> observer = (link, from, to, frame) -> {};

    private FrameEditor<F> editor = (from, to, frame) -> frame;

    private record Direction(String from, String to) {}

    /** Observes each frame when it reaches its destination. {@code link} is the same for both directions of a link. */
    public interface FrameObserver<F> {
        void arrives(long link, String from, String to, F frame);
    }

    public SimNetwork(SimWorld world) {
        this.world = world;
        this.random = world.newRandom("network");
    }

    public void delayMicros(long min, long max) {
        minDelayNanos = min * 1_000;
        maxDelayNanos = max * 1_000;
    }

    /** Sets the number of in-flight frames per direction at which a link stops being ready. */
    public void window(int frames) {
        window = frames;
    }

    /** Sets how many frames per million need a retransmission. */
    public void lossPerMillion(int frames) {
        lossPerMillion = frames;
    }

    public void watch(FrameObserver<F> watcher) {
        observer = watcher;
    }

    /** Creates the transport for a node at this address, replacing any previous one. */
    public SimTransport<F> join(String address) {
        return join(address, Runnable::run);
    }

    /** @param threads runs the node's listener callbacks in order; it runs none while the process is dead or paused */
    public SimTransport<F> join(String address, Consumer<Runnable> threads) {
        SimTransport<F> transport = new SimTransport<>(this, address, threads);
        hosts.put(address, transport);
        return transport;
    }

    /** Blocks traffic in both directions between two addresses, without notifying either side. */
    public void partition(String a, String b) {
        partitionOneWay(a, b);
        partitionOneWay(b, a);
    }

    /** Blocks traffic from {@code from} to {@code to}, but not in the opposite direction. */
    public void partitionOneWay(String from, String to) {
        partitioned.add(new Direction(from, to));
    }

    public void heal(String a, String b) {
        partitioned.remove(new Direction(a, b));
        partitioned.remove(new Direction(b, a));
        between(a, b).forEach(SimLink::resume);
    }

    /**
     * Isolates these addresses from all others, including ones that join later, until the next call. {@link #heal} does
     * not undo it.
     */
    public void isolate(List<String> addresses) {
        isolated = Set.copyOf(addresses);
        List.copyOf(links).forEach(SimLink::resume);
    }

    /**
     * Sets the round-trip time between two addresses, on top of the usual delays. Unlike {@link #slow}, it delays frames
     * concurrently, so only the {@link #window} limits the throughput.
     */
    public void roundTrip(String a, String b, long nanos) {
        latencies.put(new Direction(a, b), nanos / 2);
        latencies.put(new Direction(b, a), nanos / 2);
    }

    long latency(String from, String to) {
        return latencies.isEmpty() ? 0 : latencies.getOrDefault(new Direction(from, to), 0L);
    }

    /**
     * Congests the direction: each frame takes this much longer, and starts only when the previous one has arrived. 0
     * removes the congestion.
     */
    public void slow(String from, String to, long nanos) {
        slow.put(new Direction(from, to), nanos);
    }

    /** Marks the address's end of each open link as outdated, as a new certificate does. */
    public void outdateLinks(String address) {
        links.stream().filter(link -> link.from().equals(address)).forEach(link -> link.outdated = true);
    }

    /** Returns the number of open link ends that are outdated. */
    public long outdatedLinkEnds() {
        return links.stream().filter(link -> link.outdated).count();
    }

    /** Resets one link, identified as in {@link FrameObserver}. Both sides are notified. */
    public void breakLink(long id) {
        links.stream().filter(link -> link.id() == id).toList().forEach(link -> link.breakNow("connection reset"));
    }

    /** Resets every link between two addresses. Both sides are notified. */
    public void breakLinks(String a, String b) {
        between(a, b).forEach(link -> link.breakNow("connection reset"));
    }

    private List<SimLink<F>> between(String a, String b) {
        return links.stream()
                .filter(link -> (link.from().equals(a) && link.to().equals(b))
                        || (link.from().equals(b) && link.to().equals(a)))
                .toList();
    }

    /** Simulates a power loss at the address. Peers are not notified, so their links stay half-open. */
    public void vanish(String address) {
        SimTransport<F> transport = hosts.remove(address);
        if (transport != null) {
            transport.dead = true;
        }
    }

    boolean hasHost(String address) {
        return hosts.containsKey(address);
    }

    /** Replaces each frame on its arrival. */
    public interface FrameEditor<F> {
        F edit(String from, String to, F frame);
    }

    public void edit(FrameEditor<F> newEditor) {
        editor = newEditor;
    }

    F arrives(long link, String from, String to, F sent) {
        F frame = editor.edit(from, to, sent);
        observer.arrives(link, from, to, frame);
        return frame;
    }

    long nextLink() {
        return ++linksCreated;
    }

    /**
     * Simulates the death of the process at the address. It gets no more callbacks, and its peers see their links
     * reset.
     */
    public void kill(String address) {
        SimTransport<F> transport = hosts.remove(address);
        if (transport != null) {
            transport.dead = true;
        }
        links.stream()
                .filter(link -> link.from().equals(address) || link.to().equals(address))
                .toList()
                .forEach(link -> link.breakNow("connection reset"));
    }

    /** Returns the number of open link ends. An established link has two. */
    public long openLinkEnds() {
        return links.size();
    }

    void connect(SimTransport<F> from, SimLink<F> dialled, String address) {
        links.add(dialled);
        SimLink<F> accepted = dialled.other();
        if (isPartitioned(from.address, address) || isPartitioned(address, from.address)) {
            world.at(CONNECT_TIMEOUT_NANOS, () -> dialled.breakNow("connect timed out"));
            return;
        }
        world.at(latency(from.address, address) + delay(from.address, address), () -> {
            if (dialled.hasEnded()) {
                return;
            }
            SimTransport<F> to = hosts.get(address);
            if (to == null || to.acceptor == null) {
                dialled.breakNow("connection refused");
                return;
            }
            links.add(accepted);
            accepted.owner = to;
            to.run(() -> accepted.open(to.acceptor.accepted(accepted)));
            world.at(
                    latency(address, from.address) + delay(address, from.address), () -> dialled.open(dialled.dialler));
        });
    }

    void forget(SimLink<F> link) {
        links.remove(link);
    }

    boolean isPartitioned(String a, String b) {
        return (!partitioned.isEmpty() && partitioned.contains(new Direction(a, b)))
                || (!isolated.isEmpty() && isolated.contains(a) != isolated.contains(b));
    }

    long delay(String from, String to) {
        long delay = minDelayNanos + random.nextLong(maxDelayNanos - minDelayNanos + 1);
        return slow.isEmpty() ? delay : delay + slow.getOrDefault(new Direction(from, to), 0L);
    }

    /** Returns the delay of one frame, which includes a retransmission if the frame is lost. */
    long frameDelay(String from, String to) {
        boolean lost = lossPerMillion > 0 && random.nextInt(1_000_000) < lossPerMillion;
        return delay(from, to) + (lost ? RETRANSMISSION_NANOS + random.nextLong(RETRANSMISSION_NANOS) : 0);
    }

    boolean randomBoolean() {
        return random.nextBoolean();
    }

    int window() {
        return window;
    }

    SimWorld world() {
        return world;
    }
}
