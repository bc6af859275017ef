package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.client.ServiceWithEmptyPods;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.StoredRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports from clusters whose replicas are down, replaced, behind or damaged. */
@Tag("lengthy")
class DegradedExportTest {
    private static final int KEYS = 400;
    private static final String LOCAL = "--consistency=local";

    @TempDir
    private Path directory;

    private FakeCluster cluster = filled(3, 3);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void withWriteQuorumOneFollowersAloneAreNotEnough() {
        cluster.useSingleLeader(1);
        cluster.kill(2);

        Kv export = export();

        assertThat(export.code()).isEqualTo(1);
        assertThat(export.err()).contains("only 2 of the 3 replicas", "--consistency local");
    }

    @Test
    void withWriteQuorumOneTheLeaderIsEnough() throws IOException {
        cluster.useSingleLeader(1);
        cluster.node(2).editListings(page -> page.setLeader(true));
        store(2, "only-on-the-leader", "value", 1);
        cluster.kill(1);

        Kv export = export();

        assertThat(export.code()).as(export.err()).isZero();
        assertThat(exported()).hasSize(KEYS + 1).containsKey("only-on-the-leader");
    }

    @Test
    void aReplicaWithOtherQuorumsDoesNotCount() {
        cluster.kill(2);
        cluster.node(1).editListings(page -> page.setChangedEpoch(9));

        assertThat(export().err()).contains("only 1 of the 3 replicas", "WRONG_EPOCH");
    }

    @Test
    void anotherStoreAtAMembersAddressDoesNotCount() {
        cluster.kill(2);
        cluster.node(1).editListings(page -> page.setStoreId("00000000000000ff"));

        assertThat(export().err()).contains("only 1 of the 3 replicas", "another store responded");
    }

    @Test
    void aLocalExportFromEveryReplicaIsComplete() throws IOException {
        Kv export = export(LOCAL, "-o", "json");

        assertThat(export.json().path("complete").asBoolean()).as(export.err()).isTrue();
        assertThat(exported()).hasSize(KEYS);
    }

    @Test
    void oneSurvivorIsExportedWithAWarning() throws IOException {
        cluster.kill(1);
        cluster.kill(2);

        Kv export = export(LOCAL);

        assertThat(export.code()).as(export.err()).isZero();
        assertThat(exported()).hasSize(KEYS);
        assertThat(export.out()).contains("partial export");
        assertThat(export.err())
                .contains(
                        "may be incomplete", "fake-1, fake-2", "replicas: 0-15.", "Raft", "Deleted keys may reappear");
    }

    @Test
    void aSurvivorIsReachedThroughTheServerAddress() throws IOException {
        cluster.kill(1);
        cluster.kill(2);

        Kv export = export(LOCAL, "--forward=fake-0=" + cluster.seed(1));

        assertThat(export.code()).as(export.err()).isZero();
        assertThat(exported()).hasSize(KEYS);
    }

    @Test
    void aSurvivorIsFoundBehindAServiceWithEmptyPods() throws IOException {
        cluster.kill(1);
        cluster.kill(2);
        try (ServiceWithEmptyPods service = new ServiceWithEmptyPods(cluster.seed(0))) {
            Kv export = Kv.run("export", file().toString(), LOCAL, "--server=" + service.address());

            assertThat(export.code()).as(export.err()).isZero();
            assertThat(exported()).hasSize(KEYS);
        }
    }

    @Test
    void theLatestVersionOfAllSurvivorsWins() throws IOException {
        cluster.kill(2);
        store(0, "key-1", "newer on 0", 2);
        store(1, "key-2", "newer on 1", 2);
        store(1, "only-on-1", "value", 1);
        edit(1, "key-3", record -> record.setVersion(2).clearValue());

        assertThat(export(LOCAL).code()).isZero();
        assertThat(exported())
                .hasSize(KEYS)
                .containsEntry("key-1", "newer on 0")
                .containsEntry("key-2", "newer on 1")
                .containsKey("only-on-1")
                .doesNotContainKey("key-3");
    }

    @Test
    void aRecordThatIsDamagedEverywhereFailsTheExport() throws IOException {
        cluster.kill(2);
        edit(0, "key-1", record -> record.setUnreadable(true).clearValue());
        assertThat(export(LOCAL).code()).isZero();
        assertThat(exported()).containsKey("key-1");

        Files.delete(file());
        edit(1, "key-1", record -> record.setUnreadable(true).clearValue());
        Kv export = export(LOCAL);

        assertThat(export.code()).isEqualTo(1);
        assertThat(export.err()).contains("is incomplete", "damaged on every reachable replica: 1.");
        assertThat(exported()).hasSize(KEYS - 1);
    }

    @Test
    void suspectReplicasAndUnappliedEntriesAreReported() throws IOException {
        cluster.node(0).editListings(page -> page.setSuspect(true));
        edit(1, "key-1", record -> record.setUnappliedVersion(2));

        JsonNode report = export(LOCAL, "-o", "json").json();

        assertThat(report.path("complete").asBoolean(true)).isFalse();
        assertThat(report.path("suspectPartitions")).hasSize(16);
        assertThat(report.path("unappliedKeys").asInt()).isEqualTo(1);
    }

    @Test
    void missingPartitionsAreStillReportedAfterAResume() throws IOException {
        cluster.close();
        cluster = filled(4, 2);
        cluster.kill(1);
        cluster.kill(2);
        AtomicInteger pages = new AtomicInteger();
        cluster.node(3).editListings(_ -> pages.incrementAndGet());
        cluster.node(3)
                .setBehaviour(() -> pages.get() < 4
                        ? FakeNode.SERVE
                        : new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.CANNOT_SAY));

        Kv interrupted = export(LOCAL);
        assertThat(interrupted.code()).isEqualTo(1);
        assertThat(interrupted.err()).contains("could not be read from fake-3", "--consistency local");
        cluster.node(3).always(FakeNode.SERVE);
        Kv resumed = export(LOCAL, "--resume");

        assertThat(resumed.code()).isEqualTo(1);
        assertThat(resumed.err()).contains("is incomplete", "no reachable replica holds: 1, 5, 9, 13.");
        assertThat(Files.readAllLines(file()))
                .hasSize(cluster.node(0).map().size() + onlyOn(3, 0))
                .doesNotHaveDuplicates();
    }

    private int onlyOn(int node, int other) {
        return (int) cluster.node(node).map().keySet().stream()
                .filter(key -> !cluster.node(other).map().containsKey(key))
                .count();
    }

    private static FakeCluster filled(int size, int factor) {
        FakeCluster cluster = FakeCluster.onLoopback(size, factor);
        for (int i = 0; i < KEYS; i++) {
            ByteString key = ByteString.copyFromUtf8("key-" + i);
            FakeNode.Stored value = new FakeNode.Stored(ByteString.copyFromUtf8("value-" + i), 1);
            cluster.ring()
                    .replicas(cluster.ring().partitionOf(key.toByteArray()))
                    .forEach(member -> cluster.node(member.getIndex()).map().put(key, value));
        }
        return cluster;
    }

    private void store(int node, String key, String value, long version) {
        cluster.node(node)
                .map()
                .put(ByteString.copyFromUtf8(key), new FakeNode.Stored(ByteString.copyFromUtf8(value), version));
    }

    private void edit(int node, String key, Consumer<StoredRecord.Builder> edit) {
        cluster.node(node)
                .editListings(page -> page.getRecordsBuilderList().stream()
                        .filter(record -> record.getKey().toStringUtf8().equals(key))
                        .forEach(edit));
    }

    private Kv export(String... more) {
        List<String> arguments =
                new ArrayList<>(List.of("export", file().toString(), "--timeout=2s", "--server=" + cluster.seed(0)));
        arguments.addAll(List.of(more));
        return Kv.run(arguments.toArray(String[]::new));
    }

    private Map<String, String> exported() throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String line : Files.readAllLines(file())) {
            JsonNode json = Output.JSON.readTree(line);
            values.put(json.path("key").asText(), json.path("value").asText());
        }
        return values;
    }

    private Path file() {
        return directory.resolve("all.jsonl");
    }
}
