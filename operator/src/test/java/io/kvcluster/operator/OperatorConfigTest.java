package io.kvcluster.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.crd.ImagePullPolicy;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.OperatorConfig.Lease;
import io.kvcluster.operator.security.SecurityDefaults;
import io.kvcluster.security.AllowedHosts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperatorConfigTest {
    @Test
    void everythingHasADefault() {
        assertThat(OperatorConfig.fromEnvironment(Map.of()))
                .isEqualTo(new OperatorConfig(
                        Set.of(),
                        "kvcluster/storage-node:dev",
                        List.of(),
                        Optional.of(new Lease("kvcluster-operator", "", "")),
                        "0.0.0.0",
                        8080,
                        true,
                        true,
                        Optional.of("kvcluster-console"),
                        AllowedHosts.DEFAULT,
                        "",
                        true,
                        ImagePullPolicy.IF_NOT_PRESENT,
                        new SecurityDefaults(
                                Security.PeerTls.AUTO, Security.ClientAuth.REQUIRED, Duration.ofMinutes(10))));
    }

    @Test
    void everySettingCanBeOverridden() {
        assertThat(OperatorConfig.fromEnvironment(Map.ofEntries(
                        Map.entry("KV_WATCH_NAMESPACES", "a, b"),
                        Map.entry("KV_NODE_IMAGE", "node:1"),
                        Map.entry("KV_NODE_IMAGE_PULL_SECRETS", "ours, theirs"),
                        Map.entry("KV_LEADER_ELECTION", "false"),
                        Map.entry("KV_HTTP_ADDRESS", "127.0.0.1"),
                        Map.entry("KV_HTTP_PORT", "0"),
                        Map.entry("KV_CONSOLE", "false"),
                        Map.entry("KV_CONSOLE_LOGIN", "false"),
                        Map.entry("KV_ALLOWED_HOSTS", "kv.example"),
                        Map.entry("KV_DEFAULT_PEER_TLS", "Disabled"),
                        Map.entry("KV_DEFAULT_CLIENT_AUTH", "Permissive"),
                        Map.entry("KV_CA_ROTATION_CLIENT_WAIT", "30s"),
                        Map.entry("KV_CONSOLE_ANYWHERE", "false"),
                        Map.entry("KV_OPERATOR_NAMESPACE", "system"),
                        Map.entry("KV_PRIVILEGED_PODS", "false"),
                        Map.entry("KV_NODE_IMAGE_PULL_POLICY", "Never"))))
                .isEqualTo(new OperatorConfig(
                        Set.of("a", "b"),
                        "node:1",
                        List.of("ours", "theirs"),
                        Optional.empty(),
                        "127.0.0.1",
                        0,
                        false,
                        false,
                        Optional.empty(),
                        new AllowedHosts(Set.of("kv.example")),
                        "system",
                        false,
                        ImagePullPolicy.NEVER,
                        new SecurityDefaults(
                                Security.PeerTls.DISABLED, Security.ClientAuth.PERMISSIVE, Duration.ofSeconds(30))));
    }

    @ParameterizedTest
    @CsvSource({
        "KV_HTTP_PORT,http,KV_HTTP_PORT is http but must be a port",
        "KV_HTTP_PORT,65536,KV_HTTP_PORT is 65536 but must be from 0 to 65535",
        "KV_HTTP_PORT,-1,KV_HTTP_PORT is -1 but must be a port",
        "KV_LEADER_ELECTION,yes,KV_LEADER_ELECTION is yes but must be true or false",
        "KV_DEFAULT_PEER_TLS,Strict,KV_DEFAULT_PEER_TLS is Strict but must be Disabled",
        "KV_DEFAULT_CLIENT_AUTH,required,KV_DEFAULT_CLIENT_AUTH is required but must be Disabled",
        "KV_CA_ROTATION_CLIENT_WAIT,10,KV_CA_ROTATION_CLIENT_WAIT is 10 but must be a positive duration",
        "KV_CONSOLE_SERVICE_ACCOUNT,' ',KV_CONSOLE_SERVICE_ACCOUNT is empty but must name a ServiceAccount",
        "KV_CONSOLE,on,KV_CONSOLE is on but must be true or false",
        "KV_NODE_IMAGE_PULL_POLICY,never,KV_NODE_IMAGE_PULL_POLICY is never but must be Always",
        "KV_WATCH_NAMESPACES,A_b,KV_WATCH_NAMESPACES contains A_b but a namespace must be a DNS label",
        "KV_NODE_IMAGE,' ',KV_NODE_IMAGE is empty but must name the image of storage pods"
    })
    void aWrongValueIsRefusedWithVariableValueAndRule(String variable, String value, String message) {
        assertThatThrownBy(() -> OperatorConfig.fromEnvironment(Map.of(variable, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }
}
