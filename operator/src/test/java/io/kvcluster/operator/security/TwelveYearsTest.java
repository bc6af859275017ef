package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.Security;
import io.kvcluster.operator.nodeadmin.Route;
import io.kvcluster.proto.security.PeerTlsStage;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random histories in which the operator is killed after any write, and pods and clients receive each change late. */
@Tag("lengthy")
class TwelveYearsTest {
    private static final Duration TWELVE_YEARS = Duration.ofDays(4383);
    private static final List<String> SPECS = List.of(
            "security: {clientAuth: Required}",
            "security: {clientAuth: Permissive, peerTls: Disabled}",
            "security: {clientAuth: Disabled, peerTls: Auto}",
            "paused: true",
            "stopped: true");

    private final SecuritySimulator world = SecuritySimulator.settled(SPECS.getFirst());
    private List<X509Certificate> clientTrust = world.credentials("demo-trust").trust();

    /** @param killed the percentage of writes after which the operator is killed */
    @ParameterizedTest
    @CsvSource({"1, 100, false", "2, 30, true", "3, 100, true"})
    void everyPartyCanAlwaysConnectAndNoCertificateExpires(long seed, int killed, boolean disturbed) {
        Random random = new Random(seed);
        Set<X509Certificate> issuers = new HashSet<>();
        Set<PeerTlsStage> stages = new HashSet<>();
        world.defaults =
                new SecurityDefaults(Security.PeerTls.AUTO, Security.ClientAuth.DISABLED, Lifetimes.CLIENT_WAIT);
        world.restartOperator().store.afterWrite = () -> {
            if (random.nextInt(100) < killed) {
                throw new FakeObjectStore.Killed();
            }
        };
        Instant end = world.now.plus(TWELVE_YEARS);
        while (world.now.isBefore(end)) {
            if (disturbed) {
                disturb(random);
            }
            // The client reloads its CAs once per round, so up to 20 days late.
            clientTrust = world.credentials("demo-trust").trust();
            for (int i = 0; i < 4; i++) {
                world.after(Duration.ofHours(random.nextInt(120))).reconcile();
                assertConnections();
                for (SecuritySimulator.Node node : world.nodes.values()) {
                    if (random.nextBoolean()) {
                        world.deliver(node);
                        assertConnections();
                    }
                    stages.add(node.stage());
                    node.volume
                            .filter(volume -> volume.trust().size() == 1)
                            .ifPresent(volume -> issuers.addAll(volume.trust()));
                }
            }
        }
        assertThat(issuers).as("the CAs that were the only one").hasSizeGreaterThanOrEqualTo(disturbed ? 3 : 2);
        assertThat(stages).hasSize(disturbed ? 3 : 1);
        assertThat(world.volume().node().notAfter()).isAfter(end.plus(Duration.ofDays(300)));
    }

    private void disturb(Random random) {
        switch (random.nextInt(40)) {
            case 0, 1, 2, 3 -> world.spec(SPECS.get(random.nextInt(SPECS.size())));
            case 4 -> world.request(Security.RENEW_CA);
            case 5 -> world.request(Security.RENEW_NODE);
            case 6, 7 -> world.delete("demo-node");
            case 8 -> world.delete("demo-admin");
            case 9, 10 -> world.restartPod("demo-" + random.nextInt(3));
            case 11, 12 -> world.nodes.values().stream().findFirst().ifPresent(node -> node.up = false);
            default ->
                world.nodes.values().stream().filter(_ -> random.nextBoolean()).forEach(node -> node.up = true);
        }
    }

    private void assertConnections() {
        world.assertPeersConnect();
        for (SecuritySimulator.Node node : world.nodes.values()) {
            assertThat(world.trusts(clientTrust, node.volume.orElseThrow().node()))
                    .as("a client connects at %s", world.now)
                    .isTrue();
            // A pod has no route until the operator has seen it.
            if (!world.route(node).equals(Route.NONE)) {
                assertThat(world.operatorConnects(node))
                        .as("the operator connects at %s", world.now)
                        .isTrue();
            }
        }
    }
}
