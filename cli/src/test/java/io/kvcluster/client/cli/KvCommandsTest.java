package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KvCommandsTest {
    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(3);
    private final String server = "--server=" + cluster.seed(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void forwardWarnsAboutAnUnknownMember() {
        String forward = "--forward=fake-1=" + cluster.seed(1) + ",fake-9=" + cluster.seed(2);
        String warning = "kv: warning: --forward fake-9=" + cluster.seed(2)
                + " is ignored because fake-9 is not a member of the ring. Members: fake-0, fake-1, fake-2";
        String file = directory.resolve("export").toString();

        for (Kv run : List.of(
                Kv.run("delete", server, forward, "k"),
                Kv.run("export", server, forward, "--consistency=local", file))) {
            assertThat(run.code()).as(run.err()).isEqualTo(0);
            assertThat(run.err().lines().filter(line -> line.contains("--forward")))
                    .containsExactly(warning);
        }
    }

    @Test
    void getPrefixPrintsAllPagesAsLinesJsonAndYaml() throws IOException {
        for (int i = 10; i < 35; i++) {
            cluster.node(0)
                    .map()
                    .put(ByteString.copyFromUtf8("p/" + i), new FakeNode.Stored(ByteString.copyFromUtf8("v\n" + i), i));
        }
        Kv.run("put", server, "q", "other");

        assertThat(Kv.run("get", server, "--prefix", "p/").out().lines())
                .containsExactlyElementsOf(IntStream.range(10, 35)
                        .mapToObj(i -> "p/" + i + "\tv\\n" + i)
                        .toList());
        JsonNode json = Kv.run("get", server, "--prefix", "p/", "--after=p/11", "--limit=12", "-o", "json")
                .json();
        assertThat(json.path("items")).hasSize(12);
        assertThat(json.at("/items/0/value").asText()).isEqualTo("v\n12");
        assertThat(json.at("/items/0/versionString").asText()).isEqualTo("12");
        assertThat(json.path("next").asText()).isEqualTo("p/23");
        assertThat(new YAMLMapper()
                        .readTree(Kv.run("get", server, "--prefix", "p/", "--after=p/11", "--limit=12", "-o", "yaml")
                                .out()))
                .isEqualTo(json);
        assertThat(Kv.run("get", server, "--prefix", "p/", "--limit=1").err()).contains("--after p/10");
        assertThat(Kv.run("get", server, "--prefix", "none", "-o", "json")
                        .json()
                        .path("items"))
                .isEmpty();
    }

    @Test
    void terminalShowsValueBeforeVersion() {
        Kv.run("put", server, "greeting", "hello");
        StringWriter terminal = new StringWriter();
        KvMain.run(new PrintWriter(new BufferedWriter(terminal)), new PrintWriter(terminal), "get", server, "greeting");
        assertThat(terminal.toString()).startsWith("hello" + System.lineSeparator() + "version ");
    }

    @Test
    void errorsAbbreviateLongKeys() {
        Kv get = Kv.run("get", server, "k".repeat(4000));
        assertThat(get.err())
                .contains("'" + "k".repeat(100) + "… (4000 bytes)'")
                .hasSizeLessThan(400);
    }

    @Test
    void putGetAndDeletePrintTextOutput() {
        Kv put = Kv.run("put", server, "-c", "quorum", "greeting", "hello world");
        assertThat(put.code()).as(put.err()).isEqualTo(0);
        assertThat(put.out()).contains("put of 'greeting' applied: version").contains("quorum");
        Kv get = Kv.run("get", server, "greeting");
        assertThat(get.out()).isEqualTo("hello world" + System.lineSeparator());
        assertThat(get.err()).contains("version ").contains("by fake-");
        assertThat(Kv.run("delete", server, "greeting").code()).isEqualTo(0);
        Kv gone = Kv.run("get", server, "greeting");
        assertThat(gone.code()).isEqualTo(1);
        assertThat(gone.out()).isEmpty();
        assertThat(gone.err()).contains("key 'greeting' has no value");
    }

    @Test
    void deleteRemovesSiblingsEvenIfTheRingDoesNotArrive() {
        cluster.useSiblings();
        assertThat(Kv.run("put", server, "k", "v").code()).isEqualTo(0);
        cluster.nodes().forEach(FakeNode::withholdRing);

        Kv delete = Kv.run("delete", server, "k");

        assertThat(delete.code()).as(delete.err()).isEqualTo(0);
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.map()).isEmpty());
    }

    @Test
    void aPrefixWithAWildcardGetsAHintUnlessItMatches() {
        List.of("p/1", "q*1").forEach(key -> Kv.run("put", server, key, "v"));
        for (String command : List.of("get --prefix", "keys", "delete --dry-run --prefix", "delete --prefix")) {
            String line = command + " " + server;
            assertThat(Kv.run((line + " p/*").split(" ")).err()).as(command).contains("A prefix has no wildcards");
            assertThat(Kv.run((line + " q*").split(" ")).err()).as(command).doesNotContain("wildcards");
            assertThat(Kv.run((line + " none/").split(" ")).err()).as(command).doesNotContain("wildcards");
        }
    }

    @Test
    void deleteWithPrefixRemovesOnlyMatchingKeys() {
        List.of("p/1", "p/2", "q").forEach(key -> Kv.run("put", server, key, "v"));
        assertThat(Kv.run("delete", server, "--prefix", "p/").out()).contains("2 keys deleted");
        assertThat(Kv.run("keys", server).out().lines()).containsExactly("q");
    }

    @Test
    void writesWithAConditionAreAppliedOnlyIfItHolds() {
        Kv first = Kv.run("put", server, "-o", "json", "--if-absent", "k", "1");
        assertThat(first.code()).as(first.err()).isEqualTo(0);
        String version = first.json().path("version").asText();

        Kv second = Kv.run("put", server, "--if-absent", "k", "2");
        assertThat(second.code()).isEqualTo(1);
        assertThat(second.err()).contains("put of 'k' was not applied: the key has version " + version);
        JsonNode wrong = Kv.run("put", server, "-o", "json", "--if-version", "1", "k", "2")
                .json();
        assertThat(wrong.path("reason").asText()).isEqualTo("VERSION_MISMATCH");
        assertThat(wrong.path("version").asText()).isEqualTo(version);
        assertThat(Kv.run("get", server, "k").out().strip()).isEqualTo("1");

        assertThat(Kv.run("put", server, "--if-version", version, "k", "3").code())
                .isEqualTo(0);
        assertThat(Kv.run("delete", server, "--if-version", version, "k").code())
                .isEqualTo(1);
        assertThat(Kv.run("delete", server, "--if-exists", "k").code()).isEqualTo(0);
        assertThat(Kv.run("delete", server, "--if-exists", "k").err()).contains("the key has no value");
    }

    @Test
    void rejectsMultipleConditionsAndInvalidVersion() {
        assertThat(Kv.run("put", server, "--if-absent", "--if-exists", "k", "1").code())
                .isEqualTo(2);
        Kv none = Kv.run("put", server, "--if-version", "latest", "k", "1");
        assertThat(none.code()).isEqualTo(2);
        assertThat(none.err()).contains("--if-version is 'latest'");
    }

    @Test
    void jsonOutputPrintsOnlyJson() {
        JsonNode put = Kv.run("put", server, "-o", "json", "k", "v").json();
        assertThat(put.path("outcome").asText()).isEqualTo("applied");
        assertThat(put.path("version").asLong()).isGreaterThan(1000);
        Kv get = Kv.run("get", server, "-o", "json", "k");
        assertThat(get.json().path("value").asText()).isEqualTo("v");
        assertThat(get.json().path("version")).isEqualTo(put.path("version"));
        assertThat(get.err()).isEmpty();
        Kv missing = Kv.run("get", server, "-o", "json", "missing");
        assertThat(missing.code()).isEqualTo(1);
        assertThat(missing.json().path("outcome").asText()).isEqualTo("not-found");
    }

    @Test
    void supportsYamlOutput() throws IOException {
        Kv put = Kv.run("put", server, "-o", "yaml", "k", "v");
        assertThat(new YAMLMapper().readTree(put.out()).path("key").asText()).isEqualTo("k");
    }

    @Test
    void supportsBinaryDataAsBase64AndFiles() throws IOException {
        Path file = directory.resolve("value");
        Files.write(file, new byte[] {0, (byte) 0xff, 10});
        assertThat(Kv.run("put", server, "--base64", "/w==", "--file", file.toString())
                        .code())
                .isEqualTo(0);
        JsonNode got = Kv.run("get", server, "--base64", "-o", "json", "/w==").json();
        assertThat(got.path("keyEncoding").asText()).isEqualTo("base64");
        assertThat(got.path("value").asText()).isEqualTo("AP8K");
        assertThat(got.path("encoding").asText()).isEqualTo("base64");
        Path copy = directory.resolve("copy");
        assertThat(Kv.run("get", server, "--base64", "--to-file", copy.toString(), "/w==")
                        .code())
                .isEqualTo(0);
        assertThat(copy).hasSameBinaryContentAs(file);
    }

    @Test
    void treatsAtSignLiterallyAndRejectsDashAsValue() throws IOException {
        Path file = Files.writeString(directory.resolve("alice"), "--nonsense");
        assertThat(Kv.run("put", server, "owner", "@" + file).code()).isEqualTo(0);
        assertThat(Kv.run("get", server, "owner").out()).isEqualTo("@" + file + System.lineSeparator());
        Kv dash = Kv.run("put", server, "owner", "-");
        assertThat(dash.code()).isEqualTo(2);
        assertThat(dash.err()).contains("--file -");
    }

    @Test
    void keysAreListedByPrefixOverAllPages() {
        for (int i = 10; i < 35; i++) {
            Kv.run("put", server, "user:" + i, "v");
        }
        Kv.run("put", server, "other", "v");
        List<String> expected =
                IntStream.range(10, 35).mapToObj(i -> "user:" + i).toList();
        assertThat(Kv.run("keys", server, "user:").out().lines()).containsExactlyElementsOf(expected);
        assertThat(Kv.run("keys", server).out().lines()).hasSize(26).first().isEqualTo("other");
        Kv some = Kv.run("keys", server, "--limit=12", "user:");
        assertThat(some.out().lines()).containsExactlyElementsOf(expected.subList(0, 12));
        assertThat(some.err()).contains("--after user:21");
        JsonNode rest =
                Kv.run("keys", server, "--after=user:21", "-o", "json", "user:").json();
        assertThat(rest.path("keys").findValuesAsText("key")).containsExactlyElementsOf(expected.subList(12, 25));
        assertThat(rest.path("next").asText()).isEmpty();
    }

    @Test
    void unknownOutcomeExitsWith3AndSuggestsQuorumRead() {
        cluster.nodes()
                .forEach(node -> node.always(
                        new FakeNode.Behaviour.ApplyAndFail(Status.Code.DEADLINE_EXCEEDED, Reason.TIMEOUT)));
        Kv put = Kv.run("put", server, "k", "v");
        assertThat(put.code()).isEqualTo(3);
        assertThat(put.err()).contains("unknown outcome").contains("kv get -c quorum k");
        assertThat(Kv.run("put", server, "-o", "json", "k", "v")
                        .json()
                        .path("outcome")
                        .asText())
                .isEqualTo("unknown");
    }

    @Test
    void aRefusedWriteIsExitCode1AndNamesTheReason() {
        cluster.nodes()
                .forEach(node -> node.always(
                        new FakeNode.Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.NOT_ENOUGH_REPLICAS)));
        Kv put = Kv.run("put", server, "--timeout", "2s", "k", "v");
        assertThat(put.code()).as(put.err()).isEqualTo(1);
        assertThat(put.err())
                .contains("was not applied")
                .contains("NOT_ENOUGH_REPLICAS")
                .contains("temporary: retry");
    }

    @Test
    void batchReportsEachOutcome() throws IOException {
        Path file = directory.resolve("ops");
        Files.writeString(file, """
                {"op": "put", "key": "a", "value": "1"}
                {"op": "get", "key": "a"}
                {"op": "delete", "key": "a"}

                {"op": "get", "key": "a"}
                """);
        Kv batch = Kv.run("batch", server, "-o", "json", file.toString());
        assertThat(batch.code()).as(batch.err()).isEqualTo(0);
        assertThat(batch.json().findValuesAsText("outcome"))
                .containsExactly("applied", "found", "applied", "not-found");
        assertThat(Kv.run("batch", server, file.toString()).out())
                .contains("KEY")
                .contains("not-found");
    }

    @Test
    void batchWarnsAboutDeletesIfTheRingDoesNotArrive() throws IOException {
        Path deletes = Files.writeString(directory.resolve("deletes"), "{\"op\": \"delete\", \"key\": \"a\"}");
        Path gets = Files.writeString(directory.resolve("gets"), "{\"op\": \"get\", \"key\": \"a\"}");
        assertThat(Kv.run("batch", server, deletes.toString()).err()).isEmpty();
        cluster.useSiblings();
        assertThat(Kv.run("batch", server, deletes.toString()).err()).contains("warning: this cluster keeps siblings");
        cluster.nodes().forEach(FakeNode::withholdRing);

        Kv batch = Kv.run("batch", server, deletes.toString());

        assertThat(batch.code()).as(batch.err()).isEqualTo(0);
        assertThat(batch.err()).contains("warning: the conflict policy is unknown", "Use kv delete instead");
        assertThat(Kv.run("batch", server, gets.toString()).err()).isEmpty();
    }

    @Test
    void aBatchComparesAndSets() throws IOException {
        Path file = directory.resolve("ops");
        Files.writeString(file, """
                {"op": "put", "key": "seat", "value": "ada", "ifVersion": 0}
                {"op": "put", "key": "seat", "value": "bob", "ifVersion": 0}
                {"op": "get", "key": "seat"}
                """);
        Kv batch = Kv.run("batch", server, "-o", "json", file.toString());
        assertThat(batch.code()).as(batch.err()).isEqualTo(1);
        assertThat(batch.json().findValuesAsText("outcome")).containsExactly("applied", "not-applied", "found");
        assertThat(batch.json().at("/1/reason").asText()).isEqualTo("VERSION_MISMATCH");
        assertThat(batch.json().at("/1/version").asLong())
                .isPositive()
                .isEqualTo(batch.json().at("/0/version").asLong());
        assertThat(batch.json().at("/2/value").asText()).isEqualTo("ada");
        Files.writeString(file, "{\"op\": \"put\", \"key\": \"a\", \"value\": \"1\", \"ifVersion\": \"latest\"}");
        assertThat(Kv.run("batch", server, file.toString()).err()).contains("\"ifVersion\" is latest");
        Files.writeString(file, "{\"op\": \"get\", \"key\": \"a\", \"ifVersion\": 1}");
        assertThat(Kv.run("batch", server, file.toString()).err()).contains("\"ifVersion\"");
    }

    @Test
    void invalidBatchLineIsReportedWithLineNumber() throws IOException {
        Path file = directory.resolve("ops");
        Files.writeString(
                file, "{\"op\": \"put\", \"key\": \"a\", \"value\": \"1\"}\n{\"op\": \"swap\", \"key\": \"a\"}\n");
        Kv batch = Kv.run("batch", server, file.toString());
        assertThat(batch.code()).isEqualTo(1);
        assertThat(batch.err()).contains("line 2").contains("op is 'swap'");
        Files.writeString(
                file,
                "{\"op\":\"put\",\"key\":\"a\\ud83d\",\"value\":\"1\"}{\"op\":\"get\",\"key\":\"a\",\"level\":\"all\"}");
        assertThat(Kv.run("batch", server, file.toString()).err())
                .contains("line 1: the key has the unpaired surrogate");
        Files.writeString(file, "{\"op\":\"get\",\"key\":\"a\",\"level\":\"all\"}");
        assertThat(Kv.run("batch", server, file.toString()).err()).contains("\"level\" (\"all\") is an unknown field");
    }

    @Test
    void statusReportsWhetherAllKeysAreServed() {
        Kv status = Kv.run("status", server);
        assertThat(status.code()).as(status.err()).isEqualTo(0);
        assertThat(status.out().lines())
                .containsExactly(
                        "fake is healthy", "members      3 of 3 up", "keys         all served, all replicas up");
        assertThat(Kv.run("status", server, "--details").out())
                .startsWith(status.out())
                .contains("cluster      fake, ring epoch 1", "partitions   16, 3 replicas each");
        JsonNode json = Kv.run("status", server, "-o", "json").json();
        assertThat(json.path("partitions").asInt()).isEqualTo(16);
        assertThat(json.path("partitionsWithoutMajority").asInt()).isZero();
    }

    @Test
    void statusAndNodesShowAMemberThatWarmsUp() {
        cluster.node(1).setWarmingUp(true);
        Kv status = Kv.run("status", server);
        assertThat(status.code()).as(status.err()).isEqualTo(0);
        assertThat(status.out()).contains("3 of 3 up; warming up: fake-1");
        assertThat(Kv.run("status", server, "-o", "json").json().path("warmingUp"))
                .map(JsonNode::asText)
                .containsExactly("fake-1");
        assertThat(Kv.run("nodes", server).out().lines().filter(line -> line.contains("warming-up")))
                .singleElement()
                .asString()
                .contains("fake-1", " UP ");
        assertThat(Kv.run("nodes", server, "-o", "json").json())
                .map(node -> node.path("warmingUp").asBoolean())
                .containsExactly(false, true, false);
    }

    @Test
    void statusFailsWhileARestoreIsLoading() {
        cluster.startLoading();
        Kv status = Kv.run("status", server);
        assertThat(status.code()).isEqualTo(1);
        assertThat(status.out())
                .startsWith("fake is loading data")
                .contains("none served until the restore has loaded its data");
        assertThat(Kv.run("status", server, "-o", "json").json().path("loading").asBoolean())
                .isTrue();
    }

    @Test
    void statusFailsWhenSomePartitionHasNoMajority() {
        cluster.node(1).setReportedUp(false);
        Kv degraded = Kv.run("status", server);
        assertThat(degraded.code()).isEqualTo(0);
        assertThat(degraded.out())
                .startsWith("fake is degraded")
                .contains("2 of 3 up; down: fake-1")
                .contains("16 partitions have a replica that is down");
        cluster.node(2).setReportedUp(false);
        Kv broken = Kv.run("status", server);
        assertThat(broken.code()).isEqualTo(1);
        assertThat(broken.out()).startsWith("fake is unavailable").contains("no majority for 16 partitions");
        assertThat(Kv.run("ring", server).out()).contains("!!!!!!!!!!!!!!!!");
    }

    @Test
    void ringCountsSharedLogs() {
        Ring shared = RingChange.withSharedLogs(cluster.ring());
        cluster.editRing(
                table -> table.clearPartitions().addAllPartitions(shared.table().getPartitionsList()));

        assertThat(Kv.run("ring", server).out()).contains("Raft logs: 1 for 16 partitions");
    }

    @Test
    void nodesMappingAndRingPrintClusterState() {
        assertThat(Kv.run("nodes", server).out())
                .contains("NAME")
                .contains("fake-2")
                .contains("zone-2")
                .contains("UP");
        assertThat(Kv.run("nodes", server, "-o", "json").json()).hasSize(3);
        JsonNode mapping = Kv.run("mapping", server, "-o", "json", "some key").json();
        assertThat(mapping.path("partition").asInt())
                .isEqualTo(cluster.ring()
                        .partitionOf(ByteString.copyFromUtf8("some key").toByteArray()));
        assertThat(mapping.path("replicas").path(0).path("name").asText())
                .isEqualTo(cluster.primaryOf("some key").name());
        assertThat(Kv.run("mapping", server, "some key").out()).contains("primary");
        Kv ring = Kv.run("ring", server);
        assertThat(ring.out())
                .contains("primary of each partition")
                .contains("ABCABCABCABCABCA")
                .contains("holds 16, primary of 6")
                .contains("Raft logs: 16 for 16 partitions");
        assertThat(Kv.run("ring", server, "-o", "json").json().path("partitions"))
                .hasSize(16);
    }

    @Test
    void mappingOfMovingPartitionShowsTargetReplicas() {
        int partition = cluster.ring().partitionOf("k".getBytes(StandardCharsets.UTF_8));
        assertThat(Kv.run("mapping", server, "-o", "json", "k").json().has("move"))
                .isFalse();
        cluster.move(partition);
        JsonNode move = Kv.run("mapping", server, "-o", "json", "k").json().path("move");
        assertThat(move.path("phase").asText()).isEqualTo("COPY");
        assertThat(move.path("copyEpoch").asLong()).isEqualTo(2);
        assertThat(move.path("replicas").path(0).path("name").asText())
                .isEqualTo(cluster.ring().target(partition).getFirst().getName());
        assertThat(Kv.run("mapping", server, "k").out()).contains("the partition is moving (COPY) to these replicas:");
    }

    @Test
    void listingsStopWhenTheirOutputFails() {
        for (int i = 1000; i <= 2000; i++) {
            ByteString key = ByteString.copyFromUtf8("k" + i);
            cluster.nodes().forEach(node -> node.map().put(key, new FakeNode.Stored(key, 1)));
        }
        for (String command : List.of("keys k", "delete --prefix k --dry-run")) {
            StringWriter written = new StringWriter();
            PrintWriter failed = new PrintWriter(written) {
                @Override
                public boolean checkError() {
                    return true;
                }
            };
            KvMain.run(failed, failed, (command + " --timeout=60s --server=" + cluster.seed(0)).split(" ", -1));
            assertThat(written.toString()).contains("k1000").doesNotContain("k2000");
        }
    }

    @Test
    void subcommandsPrintTheVersion() {
        assertThat(Kv.run("lock", "-V").out()).startsWith("kv ");
    }
}
