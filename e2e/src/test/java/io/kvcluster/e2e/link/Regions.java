package io.kvcluster.e2e.link;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.Address;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The clusters {@code east} and {@code west}, which need not exist yet, and the network between them. Closing it deletes them. */
public final class Regions implements AutoCloseable {
    static final String MULTI_WRITER_PREFIX = "carts/";

    private final Cluster east;
    private final Cluster west;
    private final Optional<Target> secondNamespace;
    private final Optional<Duration> proxyRoundTrip;
    private final Map<String, TcpProxy> proxies = new HashMap<>();

    private Regions(Target target, Optional<Duration> proxyRoundTrip) {
        this.secondNamespace = target.openSecondNamespace();
        this.east = new Cluster(target, "east");
        this.west = new Cluster(secondNamespace.orElse(target), "west");
        this.proxyRoundTrip = proxyRoundTrip;
    }

    Regions(Cluster east, Cluster west) {
        this.secondNamespace = Optional.empty();
        this.east = east;
        this.west = west;
        this.proxyRoundTrip = Optional.empty();
    }

    /** Creates a secondary of a running cluster in the same namespace. Each uses the other's admin credentials. */
    public static Regions protectedLink(Cluster primary, Cluster secondary, Spec spec) {
        Regions regions = new Regions(primary, secondary);
        secondary.apply(spec.with("link", regions.adminLink("Secondary", primary)));
        secondary.awaitStatus("given an admin user", _ -> secondary.admin().isPresent());
        primary.patchSpec(Serialization.asJson(Map.of("link", regions.adminLink("Primary", secondary))));
        regions.awaitInSync();
        return regions;
    }

    Map<String, Object> adminLink(String role, Cluster remote) {
        return Map.of(
                "role", role, "address", addressOf(remote).toString(), "credentialsSecret", remote.name() + "-admin");
    }

    /** The clusters reach each other through their Services. Local mode has no DNS, so proxies replace them. */
    public static Regions direct(Target target) {
        return new Regions(target, Optional.empty());
    }

    /** The clusters reach each other through proxies, which requires {@link Ability#PROXY}. */
    static Regions proxied(Target target, Duration roundTrip) {
        return new Regions(target, Optional.of(roundTrip));
    }

    public Cluster east() {
        return east;
    }

    public Cluster west() {
        return west;
    }

    /** Returns the address at which the pods of other clusters reach this one. */
    Address addressOf(Cluster cluster) {
        return cluster.target()
                .serviceHost(cluster.name())
                .filter(_ -> proxyRoundTrip.isEmpty())
                .map(host -> new Address(host, PodAddress.GRPC_PORT))
                .orElseGet(() -> proxyTo(cluster).address());
    }

    TcpProxy proxyTo(Cluster cluster) {
        return proxies.computeIfAbsent(
                cluster.name(),
                _ -> new TcpProxy(Settings.host(), () -> anyReadyNode(cluster), proxyRoundTrip.orElse(Duration.ZERO)));
    }

    /** Selects a pod as a Service does. */
    private static Optional<InetSocketAddress> anyReadyNode(Cluster cluster) {
        List<Pod> ready =
                new ArrayList<>(cluster.pods().stream().filter(Cluster::isReady).toList());
        Collections.shuffle(ready);
        return ready.stream()
                .findFirst()
                .map(cluster.target()::reach)
                .map(address -> new InetSocketAddress(address.host(), address.grpcPort()));
    }

    /** Returns a {@code spec.link}. */
    Map<String, Object> link(String role, Cluster remote, List<String> multiWriterPrefixes) {
        return Map.of(
                "role", role, "address", addressOf(remote).toString(), "multiWriterPrefixes", multiWriterPrefixes);
    }

    /** Creates east as the primary and west as its secondary, and waits for the initial copy. */
    public void create(Spec primary, Spec secondary, List<String> multiWriterPrefixes) {
        east.apply(primary.with("link", link("Primary", west, multiWriterPrefixes)));
        west.apply(secondary.with("link", link("Secondary", east, multiWriterPrefixes)));
        awaitInSync();
    }

    void awaitInSync() {
        for (Cluster cluster : List.of(west, east)) {
            awaitLinked(cluster, "InSync");
            cluster.awaitSettled();
        }
    }

    /** Waits until the condition Linked has this reason, and returns its message. */
    static String awaitLinked(Cluster cluster, String reason) {
        AtomicReference<String> message = new AtomicReference<>("");
        cluster.awaitStatus(
                "Linked with reason " + reason,
                status -> status.conditions().stream()
                        .filter(condition -> condition.getType().equals("Linked")
                                && condition.getReason().equals(reason))
                        .findFirst()
                        .map(condition -> message.updateAndGet(_ -> condition.getMessage()))
                        .isPresent());
        return Objects.requireNonNull(message.get());
    }

    /** Returns the addresses of the cluster's nodes, in the format of {@code kv --server}. */
    static String servers(Cluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.address().grpc().toString())
                .collect(Collectors.joining(","));
    }

    /** Runs {@code kv verify --against}. */
    Shell.CommandResult verify() {
        return new Shell(Release.current(), servers(east))
                .run(
                        "verify",
                        "--against",
                        west.nodes().getFirst().address().grpc().toString());
    }

    /** Deletes the cluster with its volumes. */
    static void delete(Cluster cluster) {
        cluster.delete();
        cluster.claims()
                .forEach(claim -> cluster.target().client().resource(claim).delete());
        await("the PVCs and the ring of " + cluster.name() + " are gone")
                .atMost(cluster.target().patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.claims().isEmpty() && cluster.ringMap().isEmpty());
    }

    @Override
    public void close() {
        try {
            west.resource().delete();
            delete(east);
            delete(west);
        } finally {
            proxies.values().forEach(TcpProxy::close);
            secondNamespace.ifPresent(Target::close);
        }
    }
}
