package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerPlanTest {
    private static final Duration WAIT = SecurityDefaults.STANDARD.caRotationClientWait();
    private static final Duration MONTH = Duration.ofDays(30);

    private final SecuritySimulator world = SecuritySimulator.settled("");
    private final List<CertificateAuthority> cas = Stream.of("a", "b", "c")
            .map(name -> CertificateAuthority.create(name, world.now, MONTH))
            .toList();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("tier2")
    @Tag("security")
    void everyRecentTrustConfigMapVerifiesEveryPod(int seed) {
        Random random = new Random(seed);
        Map<Credentials, Instant> lastSeen = new HashMap<>();
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(14)) {
                case 0, 1, 2 -> use(random.nextInt(3), random.nextInt(4) == 0 ? "x.test" : "y.test", MONTH);
                case 3 -> world.spec("");
                case 4 -> world.restartOperator();
                case 5 -> world.restartPod("demo-0");
                case 6 -> world.node(1).kubeletStalled = random.nextBoolean();
                case 7 -> world.store.failures = call -> call.equals("update demo-trust") ? 500 : 0;
                case 8, 9 -> world.store.failures = _ -> 0;
                default -> {}
            }
            world.after(WAIT.dividedBy(2));
            lastSeen.put(world.credentials("demo-trust"), world.now);
            world.reconcile().nodes.values().forEach(world::deliver);
            lastSeen.put(world.credentials("demo-trust"), world.now);
            lastSeen.values().removeIf(seen -> !seen.plus(WAIT).isAfter(world.now));
            lastSeen.keySet().forEach(this::assertVerifiesEveryPod);
        }
        world.store.failures = _ -> 0;
        world.node(1).kubeletStalled = false;
        KeyedCertificate last = use(0, "z.test", MONTH);
        assertThat(world.settle().after(WAIT).settle().volume().server()).contains(last);
        assertThat(world.credentials("demo-trust").serverName()).isEqualTo("z.test");
        assertThat(world.credentials("demo-trust").trust()).hasSize(2);
    }

    @Test
    void theFirstCertificateWaitsIfClientsMayUseItsNameAlready() {
        KeyedCertificate own = use(0, "demo.ns.svc", MONTH);
        assertThat(world.settle().volume().server()).isEmpty();
        assertThat(world.result().state().serverCertificateChange())
                .contains(world.now.plus(WAIT).toString());

        assertThat(world.after(WAIT).restartOperator().reconcile().volume().server())
                .contains(own);
        assertThat(world.result().state().serverCertificateChange()).isNull();
    }

    @Test
    void theWaitEndsBeforeTheOldCertificateExpires() {
        KeyedCertificate old = use(0, "x.test", Duration.ofMinutes(5));
        world.settle();
        KeyedCertificate next = use(1, "x.test", MONTH);
        assertThat(world.settle().volume().server()).contains(old);
        assertThat(world.after(Duration.ofMinutes(4)).settle().volume().server())
                .contains(next);
    }

    private void assertVerifiesEveryPod(Credentials client) {
        for (SecuritySimulator.Node node : world.nodes.values()) {
            SecurityVolume volume = node.volume.orElseThrow();
            KeyedCertificate served = volume.server()
                    .filter(_ -> !client.serverName().equals(TlsNames.NODE))
                    .orElse(volume.node());
            assertThat(Certificates.dnsNames(served.certificate())).contains(client.serverName());
            assertThat(world.trusts(client.trust(), served))
                    .as("trusted at %s", world.now)
                    .isTrue();
        }
    }

    private KeyedCertificate use(int ca, String name, Duration validity) {
        KeyedCertificate server = cas.get(ca).issue("server", List.of(name), world.now, validity);
        world.store.add(
                ObjectStore.Kind.SECRET,
                "own",
                new Credentials(cas.get(ca).root().chain(), name, Optional.empty(), Optional.of(server)).files());
        world.spec("security: {tls: {secretName: own, serverName: " + name + "}}");
        return server;
    }
}
