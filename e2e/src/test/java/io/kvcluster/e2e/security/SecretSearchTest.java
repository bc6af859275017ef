package io.kvcluster.e2e.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.Pem;
import io.kvcluster.security.Token;
import java.math.BigInteger;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretSearchTest {
    private final Token token = Token.generate();
    private final KeyedCertificate certificate = newCertificate();
    private final SecretSearch search = new SecretSearch();

    SecretSearchTest() {
        search.addFiles("demo", Map.of("token", token.reveal(), "tls.key", Pem.write(certificate.key())));
    }

    @Test
    void findsATokenInHeadersAndSecrets() {
        assertThat(search.find("Bearer " + token.reveal())).contains("demo/token");
        for (String user : List.of("", ":", "a:", "ab:")) {
            assertThat(search.find("Basic " + base64(user + token.reveal()))).contains("demo/token");
        }
    }

    @Test
    void findsAPrivateKeyInEachEncoding() {
        String body = Base64.getEncoder().encodeToString(certificate.key().getEncoded());
        BigInteger scalar = ((ECPrivateKey) certificate.key()).getS();
        for (String text : List.of(
                body,
                base64(body),
                scalar.toString(),
                scalar.toString(16),
                new String(certificate.key().getEncoded(), ISO_8859_1),
                Pem.write(certificate.key()),
                Serialization.asJson(Pem.write(certificate.key())),
                base64(Pem.write(certificate.key())))) {
            assertThat(search.find("key=" + text)).as(text).contains("demo/tls.key");
        }
    }

    @Test
    void findsSecretsThatItWasNotGiven() {
        assertThat(search.find(Token.generate().reveal())).isNotEmpty();
        assertThat(search.find(Pem.write(newCertificate().key()))).isNotEmpty();
        assertThat(search.find("eyJhbGciOiJSUzI1NiJ9.eyJhdWQiOiJ4In0.c2ln")).isNotEmpty();
    }

    @Test
    void ignoresCertificatesAndHashes() {
        assertThat(search.find(Pem.write(certificate.chain()) + token.sha256())).isEmpty();
    }

    private static KeyedCertificate newCertificate() {
        return CertificateAuthority.create("test", Instant.now(), Duration.ofDays(1))
                .root();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
    }
}
