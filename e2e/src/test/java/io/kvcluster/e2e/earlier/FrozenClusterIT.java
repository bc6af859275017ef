package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data of each stored format opens whole. All clusters were killed with hints for one member. That of cf8dbb8 has
 * siblings and unfinished moves, and the others have Raft entries that one member lacks.
 */
@Tag(Scenario.TIER_2)
@Tag(Scenario.UPGRADE)
final class FrozenClusterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"cf8dbb8", "b0fcee6", "1c97c0a2", "fe2e5f74", "ba3064cf"})
    void everyReplicaHasEveryKey(String commit) throws Exception {
        FrozenCluster frozen = FrozenCluster.unpack(commit, folder);
        try (Members members = new Members(folder)) {
            members.startAll(Release.current());
            RingOperator operator = new RingOperator(members);
            operator.resume();
            members.awaitAllUp();
            await("the moves complete").atMost(PATIENCE).until(() -> operator.step(Members.COUNT));
            operator.raiseLevel();

            assertHas(members, frozen.values(), frozen);
            if (frozen.hasClaim()) {
                NodeClient.Response again =
                        members.node(2).sendOnce(FrozenCluster.CLAIM, "POST", "/txn", FrozenCluster.TRANSFER);
                assertThat(again.json().path("replayed").asBoolean())
                        .as("%s", again)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1c97c0a2", "fe2e5f74", "ba3064cf"})
    void theArchiveRestores(String commit, @TempDir Path restored) throws Exception {
        FrozenCluster frozen = FrozenCluster.unpack(commit, folder);
        try (Members members = new Members(restored)) {
            members.environment.put(
                    "KV_RESTORE_DIR", folder.resolve(FrozenCluster.ARCHIVE).toString());
            members.startAll(Release.current());
            new RingOperator(members).restore();
            members.awaitAllUp();

            assertHas(members, frozen.archived(), frozen);
        }
    }

    private static void assertHas(Members members, Map<String, List<String>> values, FrozenCluster frozen)
            throws Exception {
        assertThat(values).hasSizeGreaterThan(100);
        assertThat(FrozenCluster.read(members.node(2), values, "quorum")).isEqualTo(values);
        for (NodeClient node : members.nodes()) {
            await(node.name() + " holds every key")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(FrozenCluster.read(node, values, "local"))
                            .isEqualTo(values));
        }
        frozen.redis()
                .forEach((command, reply) -> assertThat(
                                members.node(2).redis(command.split(";")).getLast())
                        .isEqualTo(reply));
        members.assertRunningWithoutErrors();
    }
}
