package io.kvcluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The Redis port of a running cluster. The tests of the node cover each command. */
@Scenario
final class RedisCommandsE2E {
    private final Target target;
    private final Cluster cluster;

    RedisCommandsE2E(Target target) {
        this.target = target;
        this.cluster = Cluster.shared(target);
    }

    @Test
    void commandsAndScriptsOnEveryNodeChangeTheKeyThatHttpReads() throws IOException {
        int count = 0;
        for (Pod pod : cluster.pods()) {
            try (RespClient redis = new RespClient(target.reach(pod).resp())) {
                assertThat(redis.call("INCR", "redis-counter")).hasToString(":" + ++count);
                assertThat(redis.call("EVAL", "return redis.call('INCR', KEYS[1])", "1", "redis-counter"))
                        .hasToString(":" + ++count);
            }
        }
        NodeClient.Response read = cluster.nodes().getFirst().get("redis-counter", "consistency=strong");
        assertThat(read.json().path("value").asText()).as("%s", read).isEqualTo("6");
    }
}
