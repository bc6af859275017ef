package io.kvcluster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.common.base.Splitter;
import io.kvcluster.security.Token;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StandaloneConfigTest {
    @Test
    void itListensOnlyOnLoopbackAndNeverPrintsItsToken() throws Exception {
        NodeConfig config = NodeConfig.from(Map.of("KV_TOKEN", "hunter2", "KV_BIND_ADDRESS", ""));

        assertThat(config.bindAddress()).isEqualTo("127.0.0.1");
        assertThat(config.warmUpSeconds()).isZero();
        assertThat(config.standalone().flatMap(StandaloneConfig::token).map(Token::reveal))
                .hasValue("hunter2");
        assertThat(config.toString()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void aTokenFileMayComeFromAnyEditor(String charset, @TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("token"), "hunter2\r\n".getBytes(charset));

        assertThat(NodeConfig.from(Map.of("KV_TOKEN_FILE", file.toString()))
                        .standalone()
                        .flatMap(StandaloneConfig::token)
                        .map(Token::reveal))
                .hasValue("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KV_TOKEN=                                   | needs a token, or an explicit choice to be open
            KV_ALLOW_ANONYMOUS=false                    | needs a token, or an explicit choice to be open
            KV_ALLOW_ANONYMOUS=yes                      | KV_ALLOW_ANONYMOUS is "yes": it must be true or false
            KV_TOKEN=hunter2;KV_ALLOW_ANONYMOUS=true    | KV_TOKEN and KV_ALLOW_ANONYMOUS are set
            KV_TOKEN=hunter2!                           | KV_TOKEN is invalid: it must contain only a token
            KV_TOKEN=eyJhunter2.a.b                     | it must not be a JSON Web Token
            KV_TOKEN_FILE=/absent/token                 | KV_TOKEN_FILE is "/absent/token": it must name a readable file
            KV_TOKEN=hunter2;KV_BACKUP_DIR=/backup      | KV_BACKUP_DIR is "/backup": it is only for a member
            KV_TOKEN=hunter2;KV_CLUSTER=demo            | KV_CLUSTER is "demo": it must be unset
            """)
    void anUnsafeOrInvalidSettingIsExplained(String variables, String message) {
        assertThatExceptionOfType(NodeConfig.Invalid.class)
                .isThrownBy(() -> NodeConfig.from(
                        Splitter.on(';').withKeyValueSeparator('=').split(variables)))
                .withMessageContaining(message)
                .withMessageNotContaining("hunter2");
    }
}
