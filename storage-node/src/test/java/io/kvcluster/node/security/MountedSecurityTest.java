package io.kvcluster.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MountedSecurityTest {
    private static final Instant NOW = Instant.ofEpochMilli(SimClock.START_MILLIS);
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority CA =
            CertificateAuthority.create("test", NOW.minus(DAY.multipliedBy(9)), DAY.multipliedBy(99));

    private final SimWorld world = new SimWorld(1);
    private final SimClock clock = new SimClock(world);
    private final SecurityVolume first = volume(CA.issue("node", List.of(TlsNames.NODE), NOW, DAY));
    private final SecurityVolume second = volume(CA.issue("node", List.of(TlsNames.NODE), NOW, DAY));
    private Map<String, String> files = first.files();
    private int failures;
    private final MountedSecurity mounted = new MountedSecurity(this::read, clock, () -> failures++);
    private NodeSecurity security;

    @BeforeEach
    void start() {
        security = NodeSecurity.of(mounted.load().orElseThrow());
        mounted.follow(
                security,
                new SimEnvironment(world, clock, null, "node", "", bug -> {
                            throw new AssertionError(bug);
                        })
                        .newLoop("security", 16));
    }

    @Test
    void unchangedFilesAreNotAdoptedAgain() {
        List<SecurityVolume> seen = new ArrayList<>();
        security.listen(seen::add);
        world.runForMillis(5_000);
        assertThat(seen).containsExactly(first);
    }

    @Test
    void everyPartialUpdateIsRejectedUntilItIsComplete() {
        for (String name : List.of("tls.crt", "tls.key", SecurityVolume.SETTINGS)) {
            Map<String, String> mixed = first.files();
            mixed.put(name, second.files().get(name));
            assertRejected(mixed, "does not match its checksum");
            Map<String, String> missing = second.files();
            missing.remove(name);
            assertRejected(missing, name);
            Map<String, String> truncated = second.files();
            truncated.put(name, truncated.get(name).substring(0, 40));
            assertRejected(truncated, name);
        }
        files = second.files();
        world.runFor(MountedSecurity.POLL_INTERVAL.toNanos());
        assertThat(security.current()).contains(second);
        assertThat(mounted.problem()).isEmpty();
    }

    @Test
    void aCompleteSetWithAnUnusableCertificateIsRejected() {
        List<String> names = List.of(TlsNames.NODE);
        assertRejected(
                volume(new KeyedCertificate(second.node().chain(), first.node().key()))
                        .files(),
                "tls.key is not the key");
        assertRejected(
                volume(CA.issue("node", names, NOW.minus(DAY.multipliedBy(2)), DAY))
                        .files(),
                "excludes the current time");
        assertRejected(volume(CA.issue("node", names, NOW.plus(DAY), DAY)).files(), "excludes the current time");
        assertRejected(
                volume(CertificateAuthority.create("test", NOW, DAY).issue("node", names, NOW, DAY))
                        .files(),
                "not issued by a CA in ca.crt");
        assertRejected(
                volume(CA.issue("node", List.of(TlsNames.OPERATOR), NOW, DAY)).files(), "must have the name");
    }

    @Test
    void anUnreadableVolumeKeepsTheSettings() {
        assertRejected(null, "disk error");
    }

    private void assertRejected(Map<String, String> changed, String cause) {
        int before = failures;
        files = changed;
        world.runFor(MountedSecurity.POLL_INTERVAL.toNanos() * 2);
        assertThat(mounted.problem()).contains(cause);
        assertThat(failures).isGreaterThan(before);
        assertThat(security.current()).contains(first);
    }

    private Map<String, String> read() throws IOException {
        if (files == null) {
            throw new IOException("disk error");
        }
        return files;
    }

    private static SecurityVolume volume(KeyedCertificate node) {
        SecurityVolume base = TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED);
        return new SecurityVolume(base.settings(), node, base.trust(), Optional.empty(), List.of(), Optional.empty());
    }
}
