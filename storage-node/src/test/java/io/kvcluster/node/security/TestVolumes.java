package io.kvcluster.node.security;

import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Builds security volumes as the operator does. */
public final class TestVolumes {
    private static final AtomicLong REVISIONS = new AtomicLong();
    private static final Duration YEAR = Duration.ofDays(365);

    private TestVolumes() {}

    public static CertificateAuthority newCa() {
        return CertificateAuthority.create("test", Instant.now(), YEAR.multipliedBy(10));
    }

    public static KeyedCertificate issue(CertificateAuthority ca, String commonName, String... dnsNames) {
        return ca.issue(commonName, List.of(dnsNames), Instant.now(), YEAR);
    }

    /** Each volume has a higher revision than the previous one. */
    public static SecurityVolume volume(
            CertificateAuthority ca, PeerTlsStage stage, ClientAuthMode mode, AccessRule... rules) {
        return new SecurityVolume(
                SecuritySettings.newBuilder()
                        .setRevision(REVISIONS.incrementAndGet())
                        .setPeerTls(stage)
                        .setClientAuth(mode)
                        .addAllAccess(List.of(rules))
                        .build(),
                issue(ca, TlsNames.NODE, TlsNames.NODE, "localhost"),
                List.of(ca.certificate()),
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    public static void write(SecurityVolume volume, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, String> file : volume.files().entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
    }
}
