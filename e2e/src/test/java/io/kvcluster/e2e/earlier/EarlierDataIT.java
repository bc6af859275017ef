package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Current nodes must open every type of record that an earlier release left on disk. */
@Tag(Scenario.LENGTHY)
@Tag(Scenario.UPGRADE)
final class EarlierDataIT {
    private static final int KEYS = 40;
    private static final int KILLED_MEMBER = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ONE = "consistency=one";

    @TempDir
    private Path folder;

    /** The value of each key; empty if it is deleted or expired. */
    private final Map<String, String> expected = new TreeMap<>();

    @Test
    void opensValuesDeletesSiblingsHintsAndAnUnfinishedMove() throws Exception {
        Release earlier = Release.of(EarlierReleaseIT.EARLIER, folder);
        try (Members members = new Members(folder)) {
            RingOperator operator = new RingOperator(members);
            for (int member = 0; member < Members.COUNT; member++) {
                members.start(member, earlier);
            }
            operator.firstRing("Siblings", 2);
            members.awaitAllUp();
            fill(members.node(0));

            // 1. Start adding a third replica to every partition, and kill a member before the moves complete.
            assertThat(operator.step(3)).isFalse();
            members.kill9(KILLED_MEMBER);
            writeWithOneMemberDown(members.node(0));
            assertThat(operator.status(0).getCopiesCount())
                    .as("moves in progress")
                    .isPositive();
            assertThat(operator.status(0).getHints() + operator.status(1).getHints())
                    .as("hints for the killed member")
                    .isPositive();
            members.stop(0);
            members.kill9(1);

            // 2. Resume on the same data with the current release.
            for (int member = 0; member < Members.COUNT; member++) {
                members.start(member, Release.current());
            }
            members.awaitAllUp();
            await("the moves complete").atMost(TIMEOUT).until(() -> operator.step(3));
            for (int member = 0; member < Members.COUNT; member++) {
                assertThat(operator.status(member).getSuspectPartitions()).isZero();
                awaitEverything(members.node(member));
            }
            members.assertRunningWithoutErrors();
        }
    }

    private void fill(NodeClient node) {
        for (int i = 0; i < KEYS; i++) {
            put(node, "value/" + i, "consistency=quorum");
            put(node, "deleted/" + i, "consistency=quorum");
            delete(node, "deleted/" + i, "consistency=quorum");
            put(node, "deleted while one is away/" + i, "consistency=quorum");
        }
        put(node, "lasting", "consistency=quorum&ttl=1h");
        put(node, "expires", "consistency=quorum&ttl=10s");
        expected.put("expires", "");
        node.put("cart", "milk", "consistency=quorum");
        node.put("cart", "bread", "consistency=quorum");
    }

    private void writeWithOneMemberDown(NodeClient node) {
        for (int i = 0; i < KEYS; i++) {
            put(node, "hinted/" + i, ONE);
            delete(node, "deleted while one is away/" + i, ONE);
        }
    }

    private void put(NodeClient node, String key, String parameters) {
        NodeClient.Response answer = node.put(key, "of " + key, parameters);
        assertThat(answer.status()).as("put %s: %s", key, answer).isEqualTo(200);
        expected.put(key, "of " + key);
    }

    private void delete(NodeClient node, String key, String parameters) {
        NodeClient.Response answer = node.deleteAfter(node.get(key, parameters).context(), key, parameters);
        assertThat(answer.status()).as("delete %s: %s", key, answer).isEqualTo(200);
        expected.put(key, "");
    }

    /** Waits until the node's own replicas hold all expected data. */
    private void awaitEverything(NodeClient node) {
        await(node.name() + " holds everything").atMost(TIMEOUT).untilAsserted(() -> {
            Map<String, String> held = new TreeMap<>();
            for (String key : expected.keySet()) {
                held.put(key, node.get(key, "consistency=local").value());
            }
            assertThat(held).isEqualTo(expected);
            List<String> cart = node.get("cart", "consistency=local")
                    .json()
                    .path("siblings")
                    .findValuesAsText("value");
            assertThat(cart).containsExactlyInAnyOrder("milk", "bread");
        });
    }
}
