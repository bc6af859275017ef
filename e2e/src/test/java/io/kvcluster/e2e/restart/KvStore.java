package io.kvcluster.e2e.restart;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.local.proxy.Forwarder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A KvCluster and its Service. Pods are watched, because polling would take CPU time from the nodes. */
final class KvStore implements Store, AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final Cluster cluster;
    private final Target target;
    private final SharedIndexInformer<Pod> pods;
    private final List<Forwarder> forwarders = new ArrayList<>();
    private final int members;
    private final Duration timeUntilReady;
    private final NodeClient service;

    /** Creates the cluster, and returns as soon as its pods are ready and its Service forwards to them. */
    KvStore(Target target, String name, Spec spec) throws IOException {
        this.target = target;
        this.cluster = new Cluster(target, name);
        if (cluster.find().isPresent()) {
            delete(); // left by an aborted run
        }
        this.members = (int) spec.fields().getOrDefault("replicas", 3);
        this.pods = target.client()
                .pods()
                .inNamespace(target.namespace())
                .withLabels(Map.of("kvcluster.io/cluster", name, "kvcluster.io/component", "node"))
                .inform();
        long start = System.nanoTime();
        cluster.apply(spec);
        awaitReadyExcept(Set.of());
        this.timeUntilReady = Duration.ofNanos(System.nanoTime() - start);
        this.service = new NodeClient(name, serviceAddress(), cluster.requiredCredentials());
        await("the Service " + name)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Cluster.POLL)
                .until(service.plaintext()::isReady);
    }

    /** Local mode does not route Service addresses, so this uses the same forwarder as {@code kv local up}. */
    private PodAddress serviceAddress() throws IOException {
        if (target.serviceHost(cluster.name()).isPresent()) {
            return PodAddress.of(target.client()
                    .services()
                    .inNamespace(target.namespace())
                    .withName(cluster.name())
                    .require()
                    .getSpec()
                    .getClusterIP());
        }
        return new PodAddress(
                "127.0.0.1",
                forward(PodAddress.HTTP_PORT),
                forward(PodAddress.GRPC_PORT),
                forward(PodAddress.HTTPS_PORT),
                PodAddress.PEER_PORT,
                forward(PodAddress.RESP_PORT));
    }

    private int forward(int port) throws IOException {
        Forwarder forwarder = Forwarder.start(
                0,
                () -> readyPods().stream()
                        .map(pod -> new InetSocketAddress(pod.getStatus().getPodIP(), port))
                        .toList());
        forwarders.add(forwarder);
        return forwarder.port();
    }

    private List<Pod> readyPods() {
        return pods.getStore().list().stream().filter(Cluster::isReady).toList();
    }

    private Set<String> readyUids() {
        return readyPods().stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
    }

    private void awaitReadyExcept(Set<String> uids) {
        await(members + " new and ready pods of " + cluster.name())
                .atMost(LIMIT)
                .pollInterval(Cluster.POLL)
                .until(() ->
                        readyUids().stream().filter(uid -> !uids.contains(uid)).count() == members);
    }

    Cluster cluster() {
        return cluster;
    }

    NodeClient service() {
        return service;
    }

    @Override
    public Duration timeUntilReady() {
        return timeUntilReady;
    }

    /** Makes the same change as {@code kubectl kv restart}. */
    @Override
    public void restart() {
        Set<String> before = pods.getStore().list().stream()
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        cluster.patchSpec("{\"podTemplate\": {\"metadata\": {\"annotations\": {\"kvcluster.io/restarted-at\": \""
                + Instant.now() + "\"}}}}");
        awaitReadyExcept(before);
    }

    @Override
    public List<Duration> cpuTimes() {
        return cluster.nodes().stream()
                .map(node -> Duration.ofMillis(Math.round(1_000 * node.metrics().value("process_cpu_seconds_total"))))
                .toList();
    }

    private void delete() {
        cluster.delete();
        await("the PVCs and the ring of " + cluster.name() + " are gone")
                .atMost(LIMIT)
                .until(() -> cluster.claims().isEmpty() && cluster.ringMap().isEmpty());
    }

    @Override
    public void close() throws IOException {
        pods.close();
        for (Forwarder forwarder : forwarders) {
            forwarder.close();
        }
        delete();
    }
}
