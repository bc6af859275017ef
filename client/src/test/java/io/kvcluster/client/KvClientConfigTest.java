package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvClientConfigTest {
    @Test
    void usesOneNetworkThreadWithFewCpus() {
        assertThat(KvClientConfig.networkThreads(1)).isEqualTo(1);
        assertThat(KvClientConfig.networkThreads(2)).isEqualTo(1);
        assertThat(KvClientConfig.networkThreads(3)).isEqualTo(2);
        assertThat(KvClientConfig.networkThreads(64)).isEqualTo(2);
    }

    private static KvClientConfig from(Map<String, String> variables) {
        return KvClientConfig.fromEnvironment(variables::get);
    }

    @Test
    void theServerVariableOverridesTheSecretWhichOverridesLocalhost(@TempDir Path secret) throws IOException {
        assertThat(from(Map.of("KV_SERVER", "", "KV_CREDENTIALS", "")))
                .isEqualTo(KvClientConfig.of(new Address("localhost", 50051)));

        Files.writeString(secret.resolve("host"), "demo.default.svc");
        Files.writeString(secret.resolve("port"), "50051\r\n");
        assertThat(from(Map.of("KV_CREDENTIALS", secret.toString())))
                .isEqualTo(KvClientConfig.of(new Address("demo.default.svc", 50051))
                        .withCredentials(secret));
        assertThat(from(Map.of("KV_CREDENTIALS", secret.toString(), "KV_SERVER", "a, b:1")))
                .isEqualTo(KvClientConfig.of(new Address("a", 50051), new Address("b", 1))
                        .withCredentials(secret));
    }

    @Test
    void anInvalidVariableIsNamedAndNoTokenIsPrinted() {
        String token = Token.generate().reveal();
        Map.of(
                        Map.of("KV_SERVER", "http://kv:8080"),
                                "KV_SERVER is invalid: address 'http://kv:8080' is a URL",
                        Map.of("KV_CREDENTIALS", token), "KV_CREDENTIALS must be a directory, but is a token",
                        Map.of("KV_CREDENTIALS", "/etc/kv", "KV_PLAINTEXT_TOKEN", token), "are both set",
                        Map.of("KV_PLAINTEXT_TOKEN", token + " x"), "the plaintext token must contain only")
                .forEach((variables, message) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> from(variables))
                        .withMessageContaining(message)
                        .withMessageNotContaining(token));
        assertThat(from(Map.of("KV_PLAINTEXT_TOKEN", token)).toString()).doesNotContain(token);
    }
}
