package io.kvcluster.node.peer;

import static io.kvcluster.proto.security.PeerTlsStage.ACCEPT;
import static io.kvcluster.proto.security.PeerTlsStage.CONNECT;
import static io.kvcluster.proto.security.PeerTlsStage.STRICT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that link with each other over real sockets, while their security volumes differ and change. */
@Timeout(180)
class PeerTlsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final CertificateAuthority CA = TestVolumes.newCa();
    private static final SecurityVolume VOLUME = TestVolumes.volume(CA, STRICT, ClientAuthMode.DISABLED);

    @TempDir
    Path directory;

    private final List<GrpcNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(GrpcNode::close);
    }

    /** An empty stage is a node without a security volume. */
    @ParameterizedTest
    @CsvSource({
        ",,plaintext", ",ACCEPT,plaintext", ",CONNECT,plaintext", ",STRICT,TLS_REQUIRED",
        "ACCEPT,,plaintext", "ACCEPT,ACCEPT,plaintext", "ACCEPT,CONNECT,plaintext", "ACCEPT,STRICT,TLS_REQUIRED",
        "CONNECT,,mounts the cluster's node Secret", "CONNECT,ACCEPT,tls", "CONNECT,CONNECT,tls", "CONNECT,STRICT,tls",
        "STRICT,,mounts the cluster's node Secret", "STRICT,ACCEPT,tls", "STRICT,CONNECT,tls", "STRICT,STRICT,tls"
    })
    void everyPairOfStages(PeerTlsStage dialler, PeerTlsStage acceptor, String expected) throws Exception {
        GrpcNode a = node("a", dialler == null ? null : PeerVolumes.inStage(VOLUME, dialler));
        GrpcNode b = node("b", acceptor == null ? null : PeerVolumes.inStage(VOLUME, acceptor));
        a.linkWith(b);

        if (expected.equals("plaintext") || expected.equals("tls")) {
            await().atMost(PATIENCE).until(() -> a.isLinkedWith("b"));
            assertThat(a.requestAndWait("b", "key")).isEqualTo("key");
            assertThat(nodes)
                    .allMatch(node -> node.transport.plaintextConnections() == (expected.equals("tls") ? 0 : 1));
        } else {
            assertNoLink(a, expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"foreign CA", "operator", "address", "expired", "not yet valid"})
    void doesNotLinkWithAnInvalidServer(String defect) throws Exception {
        Duration day = Duration.ofDays(1);
        List<String> name = List.of(TlsNames.NODE);
        KeyedCertificate invalid = switch (defect) {
            case "foreign CA" -> TestVolumes.issue(TestVolumes.newCa(), "node", TlsNames.NODE);
            case "operator" -> TestVolumes.issue(CA, "operator", TlsNames.OPERATOR);
            case "address" -> TestVolumes.issue(CA, "node", "localhost", "127.0.0.1");
            case "expired" -> CA.issue("node", name, Instant.now().minus(day.multipliedBy(3)), day);
            default -> CA.issue("node", name, Instant.now().plus(day), day);
        };
        // Both accept plaintext, so a fallback would succeed.
        GrpcNode a = node("a", PeerVolumes.inStage(VOLUME, CONNECT));
        GrpcNode b = node("b", PeerVolumes.with(PeerVolumes.inStage(VOLUME, CONNECT), invalid, CA));
        a.linkWith(b);
        assertNoLink(a, "not a valid certificate for node.kvcluster.internal");
    }

    @Test
    void explainsThatThePeerDoesNotTrustThisNode() throws Exception {
        CertificateAuthority next = TestVolumes.newCa();
        GrpcNode a = node("a", PeerVolumes.with(VOLUME, TestVolumes.issue(next, "node", TlsNames.NODE), CA, next));
        a.linkWith(node("b", VOLUME));
        assertNoLink(a, "certificate from the cluster's CA");
    }

    @Test
    void explainsThatAnOlderReleaseHasNoTls() throws Exception {
        Server old = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        try {
            GrpcNode a = node("a", VOLUME);
            a.peerNetwork.setTargets(
                    List.of(new PeerTarget(PeerCluster.storeIdOf("b"), "b", List.of("127.0.0.1:" + old.getPort()), 1)));
            assertNoLink(a, "cluster's");
        } finally {
            old.shutdownNow();
        }
    }

    @Test
    void logsATlsFailureOnceForAllAttemptsAndAddresses() throws Exception {
        try (CapturedLog log = new CapturedLog(PeerLinks.class.getName(), Level.WARN)) {
            SecurityVolume foreign = TestVolumes.volume(TestVolumes.newCa(), STRICT, ClientAuthMode.DISABLED);
            GrpcNode a = node("a", VOLUME);
            GrpcNode first = node("x", foreign);
            GrpcNode second = node("y", foreign);
            GrpcNode third = node("b", VOLUME);
            List<String> addresses = Stream.of(first, second, first, third)
                    .map(node -> node.target().addresses().getFirst())
                    .toList();
            a.peerNetwork.setTargets(List.of(new PeerTarget(third.storeId(), "b", addresses, 1)));
            await().atMost(PATIENCE).until(() -> a.isLinkedWith("b"));
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("TLS failed"))
                    .singleElement()
                    .asString()
                    .contains("node Secret");
        }
    }

    @Test
    void aDialledLinkEndsWhenItsServerIsNoLongerTrusted() throws Exception {
        CertificateAuthority next = TestVolumes.newCa();
        KeyedCertificate renewed = TestVolumes.issue(next, "node", TlsNames.NODE);
        GrpcNode a = node("a", PeerVolumes.with(VOLUME, renewed, CA, next));
        a.linkWith(node("b", PeerVolumes.with(VOLUME, VOLUME.node(), CA, next)));
        await().atMost(PATIENCE).until(() -> a.isLinkedWith("b"));

        a.security.adopt(PeerVolumes.with(VOLUME, renewed, next));

        await().atMost(PATIENCE).until(() -> a.report("b").linkError().contains("TLS failed"));
        assertThat(a.transport.outdatedConnections()).isZero();
    }

    @Test
    @Tag("tier2")
    @Tag("security")
    void noRequestFailsThroughAllStagesRenewalAndCaRotation() throws Exception {
        SecurityVolume accept = PeerVolumes.inStage(VOLUME, ACCEPT);
        SecurityVolume connect = PeerVolumes.inStage(VOLUME, CONNECT);
        GrpcNode[] all = {node("a", accept), node("b", accept), node("c", accept)};
        nodes.forEach(node -> node.linkWith(all));
        await().atMost(PATIENCE)
                .until(() -> nodes.stream()
                        .allMatch(node -> node.transport.plaintextConnections() == 2
                                && nodes.stream().allMatch(other -> other == node || node.isLinkedWith(other.name))));
        long linksOpened = sum(node -> node.peerNetwork.counters().linksOpened.sum());
        Traffic traffic = new Traffic();

        publish(connect, 0, traffic);
        publish(VOLUME, 0, traffic);
        KeyedCertificate renewed = TestVolumes.issue(CA, "node", TlsNames.NODE);
        publish(PeerVolumes.with(VOLUME, renewed, CA), 0, traffic);
        CertificateAuthority next = TestVolumes.newCa();
        KeyedCertificate rotated = TestVolumes.issue(next, "node", TlsNames.NODE);
        publish(PeerVolumes.with(VOLUME, renewed, CA, next), 0, traffic);
        publish(PeerVolumes.with(VOLUME, rotated, CA, next), 0, traffic);
        publish(PeerVolumes.with(VOLUME, rotated, next), 0, traffic);
        publish(PeerVolumes.with(connect, rotated, next), 0, traffic);
        publish(PeerVolumes.with(accept, rotated, next), 2, traffic);

        traffic.stop();
        assertThat(traffic.failures).isEmpty();
        assertThat(sum(node -> node.peerNetwork.counters().linksOpened.sum())).isEqualTo(linksOpened);
    }

    /** Gives the volume to one node after the other, and waits as the operator does. */
    private void publish(SecurityVolume volume, int plaintextPerNode, Traffic traffic) {
        for (GrpcNode node : nodes) {
            node.security.adopt(volume);
            long before = traffic.completed.get();
            await().atMost(PATIENCE)
                    .until(() -> node.transport.outdatedConnections() == 0 && traffic.completed.get() > before + 50);
        }
        await().atMost(PATIENCE)
                .until(() -> nodes.stream()
                        .allMatch(node -> node.transport.plaintextConnections() == plaintextPerNode
                                && node.transport.outdatedConnections() == 0));
    }

    /** Keeps requests in flight in both directions between all nodes. */
    private final class Traffic {
        final AtomicLong completed = new AtomicLong();
        final List<String> failures = new CopyOnWriteArrayList<>();
        private final AtomicInteger running = new AtomicInteger();
        private volatile boolean stopped;

        Traffic() {
            for (GrpcNode from : nodes) {
                for (GrpcNode to : nodes) {
                    for (int loop = 0; loop < 2 && from != to; loop++) {
                        running.incrementAndGet();
                        send(from, to, loop);
                    }
                }
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The outcome is recorded in the fields.
        private void send(GrpcNode from, GrpcNode to, int loop) {
            from.request(to.name, PeerCluster.read("key"), loop, PATIENCE.toMillis())
                    .thenAccept(outcome -> {
                        completed.incrementAndGet();
                        if (!outcome.equals("key")) {
                            failures.add(from.name + " to " + to.name + ": " + outcome);
                        }
                        if (stopped || !outcome.equals("key")) {
                            running.decrementAndGet();
                        } else {
                            send(from, to, loop);
                        }
                    });
        }

        void stop() {
            stopped = true;
            await().atMost(PATIENCE).until(() -> running.get() == 0);
        }
    }

    private long sum(ToLongFunction<GrpcNode> value) {
        return nodes.stream().mapToLong(value).sum();
    }

    private void assertNoLink(GrpcNode dialler, String reason) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(dialler.report("b").linkError()).contains(reason));
        assertThat(sum(node -> node.peerNetwork.counters().linksOpened.sum())).isZero();
    }

    private GrpcNode node(String name, SecurityVolume volume) throws IOException {
        NodeSecurity security = volume == null ? NodeSecurity.none() : NodeSecurity.of(volume);
        nodes.add(new GrpcNode(name, "127.0.0.1", 1, directory.resolve(name), security));
        return nodes.getLast();
    }
}
