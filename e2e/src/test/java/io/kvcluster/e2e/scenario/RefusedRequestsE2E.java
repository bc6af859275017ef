package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Refusals of unknown paths and bad requests by a running node. Every limit has its own test in the node. */
@Scenario
final class RefusedRequestsE2E {
    private final Cluster cluster;
    private final NodeClient node;

    RefusedRequestsE2E(Target target) {
        cluster = Cluster.shared(target);
        node = cluster.nodes().getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "if-version=latest, 400, INVALID_IF_VERSION",
        "consistency=everything, 400, INVALID_CONSISTENCY",
        "ttl=soon, 400, INVALID_TTL",
        "unknown=1, 400, INVALID_PARAMETER"
    })
    void anInvalidPutIsRejectedWithItsReasonAndChangesNothing(String parameters, int status, String reason) {
        String key = "refused-" + parameters;
        NodeClient.Response answer = node.put(key, "never", parameters);
        assertThat(answer.status()).as("%s", answer).isEqualTo(status);
        assertThat(answer.reason()).isEqualTo(reason);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/problem+json");
        assertThat(answer.json().path("detail").asText()).isNotBlank();
        assertThat(node.get(key, "consistency=all").status()).isEqualTo(404);
    }

    @Test
    void anUnknownPathReturns404WithItsReason() {
        NodeClient.Response answer = node.getPath("/no-such-path");
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.reason()).isEqualTo("UNKNOWN_PATH");
    }
}
