package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three volumes are lost and their pods come back empty. The remaining replica is exported, before and after it restarts. */
@Scenario
@Tag(Ability.NEEDS_KILL_9)
@Tag(Scenario.LENGTHY)
final class SurvivorExportE2E {
    private static final int KEYS = 40;
    private static final long LIMIT_SECONDS = 120;

    private final Target target;

    SurvivorExportE2E(Target target) {
        this.target = target;
    }

    @ParameterizedTest
    @ValueSource(strings = {"Leaderless", "SingleLeader"})
    void theSurvivorIsExported(String mode, @TempDir Path directory) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(target, "survivor");
        cluster.apply(Spec.of(target).with("partitions", 8).with("mode", mode));
        try {
            cluster.awaitSettled();
            String survivor = cluster.podNames().getLast();
            List<String> lines = fill(cluster, cluster.node(survivor));
            assertThat(export(cluster, directory.resolve("before"), "quorum", 0))
                    .doesNotContain("incomplete");
            assertThat(Files.readAllLines(directory.resolve("before"))).containsExactlyInAnyOrderElementsOf(lines);

            LostVolumes.lose(cluster, cluster.podNames().subList(0, 2));
            assertThat(export(cluster, directory.resolve("refused"), "quorum", 1))
                    .contains("--consistency local");
            assertExported(cluster, directory.resolve("running"), lines);

            Map<String, String> before = cluster.incarnations();
            assertThat(target.kill9(survivor)).isTrue();
            await("the survivor has restarted")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .ignoreExceptions()
                    .until(() -> !cluster.incarnations().equals(before)
                            && cluster.node(survivor)
                                            .get("key-0", "consistency=local")
                                            .status()
                                    == 200);
            assertExported(cluster, directory.resolve("restarted"), lines);
        } finally {
            cluster.delete();
            cluster.awaitGone();
        }
    }

    /** Writes keys at two levels, deletes the last, and returns the lines of their export once the survivor has every write. */
    private List<String> fill(Cluster cluster, NodeClient survivor) {
        List<String> lines = new ArrayList<>();
        try (KvClient client = cluster.connect()) {
            RequestOptions patient = RequestOptions.DEFAULT.within(target.patience());
            for (int i = 0; i <= KEYS; i++) {
                ByteString key = ByteString.copyFromUtf8("key-" + i);
                RequestOptions options = patient.at(i % 2 == 0 ? Level.STRONG : Level.ALL);
                assertThat(client.put(key, key, options)).isInstanceOf(WriteOutcome.Applied.class);
                if (i < KEYS) {
                    lines.add("{\"key\":\"key-" + i + "\",\"value\":\"key-" + i + "\"}");
                } else {
                    assertThat(client.delete(key, options)).isInstanceOf(WriteOutcome.Applied.class);
                }
            }
        }
        await("the survivor has every write")
                .atMost(target.patience())
                .until(() -> IntStream.rangeClosed(0, KEYS)
                        .allMatch(i ->
                                survivor.get("key-" + i, "consistency=local").status() == (i < KEYS ? 200 : 404)));
        return lines;
    }

    private static void assertExported(Cluster cluster, Path file, List<String> lines)
            throws IOException, InterruptedException {
        String lost = String.join(", ", cluster.podNames().subList(0, 2));
        assertThat(export(cluster, file, "local", 0)).contains("may be incomplete", lost, "replicas: 0-7.");
        assertThat(Files.readAllLines(file)).containsExactlyInAnyOrderElementsOf(lines);
    }

    private static String export(Cluster cluster, Path file, String level, int exitCode) throws InterruptedException {
        KvCommand kv = KvCommand.start(cluster, "export", file.toString(), "--consistency", level);
        try {
            assertThat(kv.await(LIMIT_SECONDS)).as("%s: %s", file, kv.output()).isEqualTo(exitCode);
            return kv.output();
        } finally {
            kv.kill();
        }
    }
}
