package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.Replication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ReplicationCommandsTest {
    private static final int RECORDS = 200;

    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(1);
    private final FakeNode node = cluster.node(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    private Kv run(String command, String option) throws IOException {
        String file = directory.resolve("input").toString();
        String prefix = command.equals("batch") ? "{\"op\": \"put\", " : "{";
        Files.write(
                Path.of(file),
                IntStream.range(0, RECORDS)
                        .mapToObj(i -> prefix + "\"key\": \"k" + i + "\", \"value\": \"v\"}")
                        .toList());
        // On a busy machine, the first connection of a JVM can outlast the default timeout.
        List<String> arguments =
                new ArrayList<>(List.of(command, "--server=" + cluster.seed(0), "--timeout=30s", option));
        arguments.addAll(
                switch (command) {
                    case "put" -> List.of("k", "v");
                    case "delete" -> List.of("k");
                    case "batch" -> List.of(file);
                    case "import" -> List.of("--concurrency=2", file);
                    default -> List.of("--keys=4", "--concurrency=1", "--warm-up=0s", "--duration=500ms");
                });
        return Kv.run(arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "delete", "batch", "import", "bench"})
    void theOptionReachesTheNode(String command) throws IOException {
        cluster.link();

        Kv result = run(command, "--replication=sync");

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(node.replications()).isNotEmpty().containsOnly(Replication.SYNC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "delete", "batch", "import", "bench"})
    void aSecondaryIsExplainedOnce(String command) throws IOException {
        node.always(new Behaviour.Refuse(Status.Code.FAILED_PRECONDITION, Reason.READ_ONLY));

        Kv result = run(command, "--replication=async");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains("[READ_ONLY]").containsOnlyOnce("Use the primary cluster");
        assertThat(node.puts()).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "delete", "batch", "import"})
    void aMissingLinkIsExplained(String command) throws IOException {
        Kv result = run(command, "--replication=sync");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains("[LINK_DOWN]", "use --replication async");
        assertThat(node.map()).isEmpty();
    }

    @Test
    void anUnknownModeIsAUsageError() throws IOException {
        Kv result = run("put", "--replication=synchronous");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("replication is 'synchronous', but must be default, async or sync");
    }
}
