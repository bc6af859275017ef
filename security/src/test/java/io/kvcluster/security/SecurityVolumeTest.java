package io.kvcluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecurityVolumeTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority CA = CertificateAuthority.create("test", NOW, DAY.multipliedBy(2));
    private static final Token TOKEN = Token.generate();
    private static final SecurityVolume VOLUME = new SecurityVolume(
            SecuritySettings.newBuilder()
                    .setRevision(7)
                    .setPeerTls(PeerTlsStage.STRICT)
                    .setClientAuth(ClientAuthMode.REQUIRED)
                    .addAccess(AccessRule.newBuilder().setUser("a").addTokenSha256(TOKEN.sha256()))
                    .build(),
            CA.issue("node", List.of(TlsNames.NODE), NOW, DAY),
            List.of(CA.certificate()),
            Optional.of(CA.issue("own", List.of("kv.example.com"), NOW.minus(DAY.multipliedBy(2)), DAY)),
            List.of(CA.certificate()),
            Optional.of(
                    new Credentials(List.of(CA.certificate()), TlsNames.NODE, Optional.of(TOKEN), Optional.empty())));

    @Test
    void filesRoundTrip() throws Exception {
        assertThat(SecurityVolume.parse(VOLUME.files())).isEqualTo(VOLUME);
        assertThat(SecurityVolume.FILES).containsAll(VOLUME.files().keySet());
    }

    @Test
    void anExpiredUserCertificateDoesNotBlockTheVolume() throws Exception {
        SecurityVolume parsed = SecurityVolume.parse(VOLUME.files());
        parsed.requireUsableAt(NOW);
        assertThat(parsed.server().orElseThrow().notAfter()).isBefore(NOW);
    }

    @Test
    void anOptionalFileCannotBeRemovedOrAdded() {
        Map<String, String> removed = VOLUME.files();
        removed.remove("client-ca.crt");
        assertThatThrownBy(() -> SecurityVolume.parse(removed)).hasMessageStartingWith("client-ca.crt does not match");
        Map<String, String> added = VOLUME.files();
        added.put("link.tls.crt", added.get("tls.crt"));
        assertThatThrownBy(() -> SecurityVolume.parse(added)).hasMessageStartingWith("link.tls.crt does not match");
    }

    @Test
    void unknownFieldsAreIgnoredButAnUnknownModeIsNot() throws Exception {
        assertThat(SecurityVolume.parse(edited("\"revision\"", "\"later\": 1, \"revision\"")))
                .isEqualTo(VOLUME);
        assertThatThrownBy(() -> SecurityVolume.parse(edited("REQUIRED", "LATER")))
                .hasMessageContaining("that this release supports");
        assertThatThrownBy(() -> SecurityVolume.parse(edited("STRICT", "LATER")))
                .hasMessageContaining("that this release supports");
    }

    @Test
    void aPermissionOfALaterReleaseIsIgnored() throws Exception {
        assertThat(SecurityVolume.parse(edited("\"user\"", "\"allow\": [\"LATER\"], \"user\"")))
                .isEqualTo(VOLUME);
    }

    @Test
    void requiredNeedsStrictPeerTls() {
        assertThatThrownBy(() -> SecurityVolume.parse(edited("STRICT", "CONNECT")))
                .hasMessageContaining("needs STRICT");
    }

    @Test
    void textFormsContainNoSecret() {
        assertThat(VOLUME + " " + VOLUME.link() + " " + CA + " " + TOKEN)
                .doesNotContain(TOKEN.reveal(), TOKEN.sha256(), "PrivateKey");
    }

    @Test
    void aCertificateDoesNotOutliveItsCa() {
        assertThat(CA.issue("a", List.of(), NOW, DAY.multipliedBy(9)).notAfter())
                .isEqualTo(CA.root().notAfter());
    }

    @Test
    void credentialsNameTheFileThatIsWrong() {
        assertThatThrownBy(() -> Credentials.parse(Map.of())).hasMessage("server-name is missing");
        assertThatThrownBy(() -> Credentials.parse(Map.of("server-name", "https://a")))
                .hasMessageStartingWith("server-name must");
        assertThatThrownBy(() -> Credentials.parse(Map.of("server-name", "a", "ca.crt", "")))
                .hasMessageStartingWith("ca.crt must");
        assertThatThrownBy(() -> Credentials.parse(Map.of("server-name", "a", "tls.crt", Pem.write(VOLUME.trust()))))
                .hasMessage("tls.key is missing");
        assertThatThrownBy(() -> Credentials.parse(Map.of("server-name", "a", "token", "token: " + TOKEN.reveal())))
                .hasMessageStartingWith("token must")
                .hasMessageNotContaining(TOKEN.reveal());
    }

    @Test
    void readsTheCurrentVersionOfAKubeletVolume(@TempDir Path directory) throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("..1")).resolve("token"), "new");
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..1"));
        assertThat(MountedFiles.read(directory, Credentials.FILES)).isEqualTo(Map.of("token", "new"));
    }

    private static Map<String, String> edited(String before, String after) {
        Map<String, String> files = VOLUME.files();
        files.put(SecurityVolume.SETTINGS, files.get(SecurityVolume.SETTINGS).replace(before, after));
        return files;
    }
}
