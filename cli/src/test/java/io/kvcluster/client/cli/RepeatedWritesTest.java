package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an import or a batch does after a write with an unknown outcome, and the level of its writes. */
class RepeatedWritesTest {
    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(1);
    private final FakeNode node = cluster.node(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    /** An empty value is a delete. */
    @ParameterizedTest
    @ValueSource(strings = {"newer", ""})
    void anImportDoesNotRepeatAWriteOverAnotherClientsWrite(String other) throws IOException {
        node.scriptWrites(new Behaviour.ApplyAndLose(() -> cluster.write("k", other)));
        Kv done = importRecord();
        assertThat(run("get", "k").out().strip()).isEqualTo(other);
        assertThat(done.code()).isEqualTo(3);
        assertThat(done.err()).contains("it was not repeated, because the key has changed since");
    }

    @Test
    void anImportRepeatsAWriteThatWasLostOrNotAcknowledged() throws IOException {
        cluster.write("k", "old");
        node.scriptWrites(new Behaviour.FailWithPlainStatus(Status.INTERNAL), new Behaviour.ApplyAndLose(() -> {}));
        Kv done = importRecord();
        assertThat(done.code()).as(done.err()).isZero();
        assertThat(run("get", "k").out().strip()).isEqualTo("imported");
    }

    @Test
    void anIdentityThatCannotReadImportsButRepeatsNothing() throws IOException {
        Behaviour forbidden = new Behaviour.Refuse(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN);
        node.script(forbidden, FakeNode.SERVE, forbidden, new Behaviour.ApplyAndLose(() -> {}));
        assertThat(importRecord().code()).isZero();
        assertThat(importRecord().code()).isEqualTo(3);
        assertThat(node.puts()).isEqualTo(2);
    }

    @Test
    void aClusterWithoutConditionsGetsNoSecondSibling() throws IOException {
        node.scriptWrites(
                new Behaviour.ApplyAndLose(() -> {}),
                new Behaviour.Refuse(Status.Code.FAILED_PRECONDITION, Reason.NEEDS_LAST_WRITER_WINS));
        assertThat(importRecord().code()).isZero();
        assertThat(node.puts()).isEqualTo(2);
    }

    @Test
    void aBatchRepeatsNoWrite() throws IOException {
        node.script(new Behaviour.ApplyAndFail(Status.Code.UNKNOWN, Reason.PEER_LOST));
        Path file = Files.writeString(directory.resolve("batch"), "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}");
        assertThat(run("batch", file.toString()).code()).isEqualTo(3);
        assertThat(node.requests()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"eventual,QUORUM", "quorum,QUORUM", "all,CONSISTENCY_UNSPECIFIED", "strong,CONSISTENCY_UNSPECIFIED"})
    void anImportIsNeverWeakerThanQuorumOrTheClustersDefault(String level, Consistency sent) throws IOException {
        cluster.editRing(table -> table.getDefaultsBuilder().setConsistency(level));
        assertThat(importRecord().code()).isZero();
        assertThat(node.lastPutLevel()).isEqualTo(sent);
    }

    private Kv importRecord() throws IOException {
        return run(
                "import",
                Files.writeString(directory.resolve("in"), "key,value\nk,imported\n")
                        .toString());
    }

    private Kv run(String command, String argument) {
        return Kv.run(command, argument, "--timeout=60s", "--server=" + cluster.seed(0));
    }
}
