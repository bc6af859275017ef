package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that scripts use, against running clusters. */
@Scenario
final class ScriptsE2E {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BINARY_KEY =
            Base64.getEncoder().encodeToString(new byte[] {'p', '/', (byte) 0xfb, (byte) 0xff});

    private final Target target;

    @TempDir
    Path directory;

    ScriptsE2E(Target target) {
        this.target = target;
    }

    private record Result(int code, String out, String err) {
        JsonNode json() throws IOException {
            return JSON.readTree(out);
        }
    }

    private static String servers(Cluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.address().grpc().toString())
                .collect(Collectors.joining(","));
    }

    private static Result run(Cluster cluster, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--server", servers(cluster)))
                .toArray(String[]::new);
        return new Result(KvMain.run(new PrintWriter(out), new PrintWriter(err), all), out.toString(), err.toString());
    }

    private static Result succeed(Cluster cluster, String... arguments) {
        Result result = run(cluster, arguments);
        assertThat(result.code()).as("%s: %s", List.of(arguments), result).isZero();
        return result;
    }

    @Test
    @Tag(Scenario.TIER_2)
    void exportImportAndExportGiveIdenticalFiles() throws IOException {
        Cluster cluster = new Cluster(target, "scripts");
        cluster.apply(Spec.single(target).with("partitions", 8).with("conflictResolution", "Siblings"));
        cluster.awaitSettled();
        succeed(cluster, "put", "p/lock", "held", "--ttl", "1h");
        succeed(cluster, "put", "p/cart", "first", "--ttl", "2h");
        succeed(cluster, "put", "p/cart", "second");
        succeed(cluster, "put", "p/a\nb", "line break");
        succeed(cluster, "put", "--base64", BINARY_KEY, "AP8=");
        succeed(cluster, "put", "b", "unrelated");
        assertThat(run(cluster, "increment", "n").err()).contains("NEEDS_LAST_WRITER_WINS");
        Path first = directory.resolve("first.jsonl");
        succeed(cluster, "export", first.toString());
        String exported = Files.readString(first);
        assertThat(exported).contains("\"siblings\":[{\"value\":\"first\",\"expiresAt\":", "\"held\",\"expiresAt\":");

        assertThat(run(cluster, "export", first.toString(), "--resume").code()).isEqualTo(1);
        assertThat(first).hasContent(exported);
        assertThat(run(cluster, "export", directory.toString(), "--resume").err())
                .contains("not a regular file");

        assertThat(run(cluster, "delete", "--prefix", "").code()).isEqualTo(2);
        assertThat(succeed(cluster, "delete", "--prefix", "p/", "--dry-run", "-o", "json")
                        .json()
                        .path("keys"))
                .hasSize(4);
        assertThat(succeed(cluster, "delete", "--prefix", "p/", "--dry-run")
                        .out()
                        .lines())
                .contains("p/a\\nb")
                .doesNotContain("b");
        assertThat(succeed(cluster, "delete", "--prefix", "p/").out()).contains("4 keys deleted");
        assertThat(succeed(cluster, "keys").out().lines()).containsExactly("b");
        NodeClient node = cluster.nodes().getFirst();
        assertThat(node.delete("b", "").json().path("warning").asText()).contains("context");
        assertThat(node.post("/batch", "{\"operations\":[{\"type\":\"DELETE\",\"key\":\"b\"}]}")
                        .json()
                        .at("/results/0/warning")
                        .asText())
                .contains("context");
        assertThat(succeed(cluster, "export", directory.resolve("deleted.jsonl").toString(), "-o", "json")
                        .json()
                        .path("withSiblings")
                        .asInt())
                .isZero();
        succeed(cluster, "delete", "b");
        assertThat(run(cluster, "get", "b").code()).isEqualTo(1);
        assertThat(run(cluster, "get", "b", "--detailed-exit-codes").code()).isEqualTo(4);

        succeed(cluster, "import", first.toString());
        Path second = directory.resolve("second.jsonl");
        succeed(cluster, "export", second.toString());
        assertThat(second).hasContent(exported);
        cluster.delete();
    }

    @Test
    void readsReturnTheExpiryAndAnImportKeepsItOnARaftKey() throws IOException {
        Cluster cluster = Cluster.shared(target);
        succeed(cluster, "put", "scripts/expiring", "old", "-c", "strong");
        String time =
                Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.MILLIS).toString();
        Path file = Files.writeString(directory.resolve("expiring.jsonl"), """
                {"key":"scripts/expiring","value":"new","expiresAt":"%s"}
                {"key":"scripts/expired","value":"old","expiresAt":"2020-01-01T00:00:00Z"}
                """.formatted(time));

        assertThat(succeed(cluster, "import", file.toString()).err()).contains("skipped 1 expired record");

        assertThat(succeed(cluster, "get", "scripts/expiring", "-c", "quorum", "-o", "json")
                        .json()
                        .path("expiresAt")
                        .asText())
                .isEqualTo(time);
        for (NodeClient node : cluster.nodes()) {
            assertThat(node.get("scripts/expiring", "consistency=quorum")
                            .json()
                            .path("expiresAt")
                            .asText())
                    .isEqualTo(time);
            assertThat(node.getBytes("scripts/expiring", "consistency=quorum")
                            .headers()
                            .firstValue("X-KV-Expires-At"))
                    .contains(time);
            assertThat(node.get("scripts/expired", "consistency=quorum").status())
                    .isEqualTo(404);
        }
    }

    @Test
    void countersSwapsAndExpiryChangesTakeEffect() throws IOException {
        Cluster cluster = Cluster.shared(target);
        String key = "scripts/atomic";
        String detailed = "--detailed-exit-codes";

        assertThat(run(cluster, "expire", key, "--ttl=1h", detailed).code()).isEqualTo(4);
        assertThat(succeed(cluster, "increment", key, "--by", "5", "--ttl=1h")
                        .out()
                        .lines())
                .containsExactly("5");
        assertThat(run(cluster, "increment", key, "--by", "-6", "--min=0", detailed)
                        .code())
                .isEqualTo(4);
        assertThat(succeed(cluster, "get", key, "-c", "strong", "-o", "json")
                        .json()
                        .has("expiresAt"))
                .isTrue();
        assertThat(succeed(cluster, "expire", key, "--persist").out()).contains("never expires");
        assertThat(succeed(cluster, "get", key, "-c", "strong", "-o", "json")
                        .json()
                        .has("expiresAt"))
                .isFalse();

        assertThat(run(cluster, "put", key, "wrong", "--if-value=4", detailed).code())
                .isEqualTo(4);
        assertThat(succeed(cluster, "put", key, "text", "--if-value=5", "--get", "-o", "json")
                        .json()
                        .at("/previous/value")
                        .asText())
                .isEqualTo("5");
        assertThat(run(cluster, "increment", key, detailed))
                .matches(result -> result.code() == 1 && result.err().contains("NOT_AN_INTEGER"));
        assertThat(succeed(cluster, "delete", key, "--get").out().lines()).containsExactly("text");
        assertThat(succeed(cluster, "delete", key, "--get").out()).isEmpty();
    }

    @Test
    void aTransactionFromAFileAppliesOncePerIdempotencyKey() throws IOException {
        Cluster cluster = Cluster.shared(target);
        String order = Files.writeString(directory.resolve("order.json"), """
                {"conditions": [{"key": "scripts/order", "exists": false}],
                 "operations": [{"type": "INCREMENT", "key": "scripts/stock", "by": -1},
                                {"type": "PUT", "key": "scripts/order", "value": "ada"}]}""").toString();
        String misspelt = Files.writeString(
                        directory.resolve("bad.json"),
                        "{\"operations\": [{\"type\": \"PUT\", \"key\": \"a\", \"valeu\": \"b\"}]}")
                .toString();

        for (int i = 0; i < 2; i++) {
            assertThat(succeed(cluster, "txn", order, "--idempotency-key=order", "-o", "json")
                            .json()
                            .at("/results/0/value")
                            .asText())
                    .isEqualTo("-1");
            assertThat(succeed(cluster, "increment", "scripts/stock", "--by=3", "--idempotency-key=refill")
                            .out()
                            .lines())
                    .containsExactly("2");
        }
        assertThat(run(cluster, "txn", order, "--detailed-exit-codes").code()).isEqualTo(4);
        assertThat(run(cluster, "txn", misspelt))
                .matches(result -> result.code() != 0 && result.err().contains("operations[0]"));
        assertThat(succeed(cluster, "get", "scripts/order", "-c", "strong").out())
                .contains("ada");
    }

    @Test
    void verifyDistinguishesATimeoutFromADifference() throws IOException {
        Cluster cluster = Cluster.shared(target);
        Path records = Files.writeString(directory.resolve("verified.csv"), "key,value\nscripts/verified,old\n");
        String acked = "--acked=" + directory.resolve("acked");
        succeed(cluster, "import", records.toString(), acked);
        succeed(cluster, "delete", "scripts/verified", "-c", "quorum");
        assertThat(run(cluster, "verify", acked).code()).isEqualTo(1);

        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "localhost:" + silent.getLocalPort();
            assertThat(run(cluster, "verify", "--against", address, "--timeout=1s")
                            .code())
                    .as("--against")
                    .isEqualTo(3);
            PrintWriter discarded = new PrintWriter(new StringWriter());
            for (String check : List.of(acked, "--equal")) {
                assertThat(KvMain.run(discarded, discarded, "verify", check, "--server", address, "--timeout=200ms"))
                        .as(check)
                        .isEqualTo(3);
            }
        }
    }

    /** One event loop scrubs the partitions in order. Its rate limit delays the last one by about two seconds. */
    @Test
    @Tag(Scenario.LENGTHY)
    void cancellingTheRepairOfOnePartitionLeavesTheOthersRunning() {
        Cluster cluster = new Cluster(target, "scrubbed");
        cluster.apply(Spec.single(target)
                .with("partitions", 8)
                .with("storage", Map.of("size", "1Gi", "reclaim", "Delete"))
                .withOptimizingCompiler()
                .withEnv("JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=2"));
        cluster.awaitSettled();
        NodeClient node = cluster.nodes().getFirst();
        for (int i = 0; i < 96; i++) {
            assertThat(node.putBytes("large-" + i, new byte[1 << 20], "").status())
                    .isEqualTo(200);
        }

        succeed(cluster, "repair", "--full", "--no-wait");
        succeed(cluster, "repair", "--cancel", "--partition", "7");

        JsonNode scrub = await().atMost(target.patience())
                .until(
                        () -> succeed(cluster, "status", "-o", "json").json().findPath("scrub"),
                        found -> found.path("partitionsLeft").asInt(-1) == 0);
        assertThat(scrub.path("partitionsDone").asInt()).as("%s", scrub).isEqualTo(7);
        cluster.delete();
    }

    @Test
    void compareAndSetWorksWithVersionString() throws IOException {
        Cluster cluster = Cluster.shared(target);
        String version = succeed(cluster, "put", "scripts/seat", "ada", "-c", "strong", "-o", "json")
                .json()
                .path("versionString")
                .textValue();

        succeed(cluster, "put", "scripts/seat", "bob", "--if-version", version);

        assertThat(run(cluster, "put", "scripts/seat", "eve", "--if-version", version, "--detailed-exit-codes")
                        .code())
                .isEqualTo(4);
    }

    @Test
    void eachOperationIsCountedOnceAndAFailedConditionIsNoFailure() {
        Cluster cluster = Cluster.shared(target);
        double ok = strongPuts(cluster, "ok");
        double refused = strongPuts(cluster, "not_applied");
        double conditions = strongPuts(cluster, "condition_failed");

        for (NodeClient node : cluster.nodes()) {
            for (int i = 0; i < 10; i++) {
                assertThat(node.put("scripts/counted-" + i, "value", "consistency=strong")
                                .status())
                        .isEqualTo(200);
            }
            assertThat(node.put("scripts/counted-0", "value", "if-version=1").status())
                    .isEqualTo(412);
        }

        assertThat(strongPuts(cluster, "ok") - ok).isEqualTo(30);
        assertThat(strongPuts(cluster, "condition_failed") - conditions).isEqualTo(3);
        assertThat(strongPuts(cluster, "not_applied")).isEqualTo(refused);
    }

    private static double strongPuts(Cluster cluster, String outcome) {
        String series =
                "kvstore_operations_total{consistency_level=\"strong\",operation=\"put\",outcome=\"" + outcome + "\"} ";
        return cluster.nodes().stream()
                .flatMap(node -> node.metrics().startingWith(series).stream())
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"export -", "keys"})
    void aFailedWriteToStandardOutputFailsTheCommand(String command) throws IOException, InterruptedException {
        Cluster cluster = Cluster.shared(target);
        succeed(cluster, "put", "scripts/listed", "value", "-c", "quorum");
        ProcessBuilder kv = KvCommand.java(KvMain.class.getName());
        kv.command().addAll(List.of(command.split(" ", -1)));
        kv.command().addAll(List.of("--server", servers(cluster)));

        Process process = kv.redirectOutput(new File("/dev/full")).start();

        assertThat(process.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("cannot write to standard output");
        assertThat(process.waitFor()).isEqualTo(1);
    }
}
