package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.result.Results;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Checks a cluster that is being restored against the writes to its source. */
public record Restore(Cluster cluster, List<Write> history) {
    private static final Duration LAST_ROUND = Duration.ofSeconds(2);
    private static final int MIN_COVERED_KEYS = 5;
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));

    /** Waits for the restore to succeed, and returns {@code status.restore.completeUntil}. */
    public static Instant awaitCompleted(Cluster cluster) {
        JsonNode status = awaitEnd(cluster, "Completed");
        assertThat(status.path("loadedPartitions").asInt())
                .isPositive()
                .isEqualTo(status.path("partitions").asInt());
        cluster.awaitStatus("restored", _ -> cluster.has("Restored", "True"));
        if (Serialization.asJson(cluster.find().orElseThrow().getSpec().mode()).contains("SingleLeader")) {
            cluster.awaitLeader();
        }
        cluster.awaitSettled();
        return Instant.parse(status.path("completeUntil").asText());
    }

    /** Waits for the restore to fail, asserts that the cluster serves no data, and returns the message. */
    static String awaitFailed(Cluster cluster) {
        JsonNode status = awaitEnd(cluster, "Failed");
        assertThat(cluster.has("Restored", "False")).as("Restored is False").isTrue();
        assertThat(cluster.has("Available", "False")).as("Available is False").isTrue();
        cluster.nodes().stream()
                .filter(NodeClient::isReady)
                .forEach(node -> assertThat(
                                node.get(Workload.key(0), "consistency=one").status())
                        .isEqualTo(503));
        return status.path("message").asText();
    }

    static JsonNode awaitEnd(Cluster cluster, String phase) {
        cluster.awaitStatus(
                "at the end of its restore",
                _ -> Set.of("Completed", "Failed", "Skipped").contains(phase(cluster)));
        JsonNode status = Backups.status(cluster).path("restore");
        assertThat(status.path("phase").asText())
                .as("restore of %s: %s", cluster.name(), status)
                .isEqualTo(phase);
        return status;
    }

    public static boolean foundNoRecoveryPoint(Cluster cluster) {
        return phase(cluster).equals("Failed")
                && Backups.status(cluster).at("/restore/message").asText().contains("there is no recovery point for");
    }

    public static String phase(Cluster cluster) {
        return Backups.status(cluster).at("/restore/phase").asText();
    }

    /**
     * For a time at which archiving was healthy: only the writes of the last two seconds may be missing.
     *
     * @param slowness the factor by which other workloads slowed the source down
     */
    void assertAt(Instant time, double slowness) {
        Instant promised = time.minusMillis((long) (LAST_ROUND.toMillis() * slowness));
        assertBetween(Collections.max(List.of(promised, awaitCompleteUntil(time))), time);
    }

    /** For a time whose recovery points were partly lost with a node. Returns the time up to which the restore is complete. */
    Instant assertInGap(Instant time) {
        Instant completeUntil = awaitCompleteUntil(time);
        assertBetween(completeUntil, time);
        return completeUntil;
    }

    private Instant awaitCompleteUntil(Instant time) {
        Instant completeUntil = awaitCompleted(cluster);
        assertThat(completeUntil)
                .as("completeUntil")
                .isBetween(time.minus(Backups.RPO).truncatedTo(ChronoUnit.SECONDS), time);
        return completeUntil;
    }

    /** For a named backup or the latest point, which must be complete up to {@code least} and contain nothing after {@code notAfter}. */
    void assertCovers(Instant least, Instant notAfter) {
        Instant completeUntil = awaitCompleted(cluster);
        assertThat(completeUntil).as("completeUntil").isBetween(least, notAfter);
        assertBetween(completeUntil, notAfter);
    }

    private void assertBetween(Instant completeUntil, Instant notAfter) {
        assertContents(completeUntil, notAfter, Duration.ZERO);
    }

    void assertContents(Instant completeUntil, Instant notAfter, Duration clockOffset) {
        RestoreChecker checker = new RestoreChecker(history, completeUntil.toEpochMilli(), notAfter.toEpochMilli());
        RestoreChecker.Coverage coverage = checker.coverage();
        try (KvClient client = cluster.connect()) {
            Contents contents = Contents.read(client, clockOffset);
            Results.of("restore-" + cluster.name(), cluster.target())
                    .with("writes", history.size())
                    .with("restoredKeys", contents.values().size())
                    .with("checkedUntil", completeUntil.toString())
                    .with("notAfter", notAfter.toString())
                    .with("coverage", coverage)
                    .publish();
            assertThat(checker.check(contents))
                    .as("violations of a restore between %s and %s", completeUntil, notAfter)
                    .isEmpty();
            assertThat(List.of(coverage.values(), coverage.expiring(), coverage.deleted()))
                    .as("%s", coverage)
                    .allMatch(keys -> keys >= MIN_COVERED_KEYS);
            if (history.stream().anyMatch(write -> write.startMillis() > notAfter.toEpochMilli())) {
                assertThat(coverage.changedLater()).as("%s", coverage).isGreaterThanOrEqualTo(MIN_COVERED_KEYS);
            }
            assertSourceVersionsMatch(contents);
            assertEveryKeyIsWritable(client, contents, clockOffset);
        }
    }

    /** Covers keys that Raft owned in the source, and keys that it did not. */
    private void assertSourceVersionsMatch(Contents contents) {
        IntStream.range(0, 20).mapToObj(Workload::key).forEach(key -> {
            Contents.Value value = contents.values().get(key);
            if (value != null && value.expiryMillis() == 0) {
                assertThat(putOnLeader(key, "first", value.version()))
                        .as("If-Match on %s", key)
                        .returns(200, NodeClient.Response::status);
                assertThat(putOnLeader(key, "second", value.version()))
                        .as("outdated If-Match on %s", key)
                        .returns(412, NodeClient.Response::status);
            }
        });
    }

    /** A restored cluster enters single-leader mode in the background. Its followers then refuse writes, unapplied. */
    private NodeClient.Response putOnLeader(String key, String value, long version) {
        return await("a node accepts writes of " + key)
                .atMost(cluster.target().patience())
                .pollDelay(Duration.ZERO)
                .until(
                        () -> cluster.nodes().stream()
                                .map(node -> node.putIfMatch(key, value, version))
                                .filter(response -> response.status() != 403
                                        || !response.reason().equals("NOT_LEADER"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Uses level eventual, which does not query the stored version first. The write wins only if the restore advanced the clocks. */
    private static void assertEveryKeyIsWritable(KvClient client, Contents contents, Duration clockOffset) {
        Set<String> keys = new TreeSet<>(contents.values().keySet());
        IntStream.range(0, Workload.KEYS).mapToObj(Workload::key).forEach(keys::add);
        for (List<String> batch : Lists.partition(List.copyOf(keys), 50)) {
            List<CompletableFuture<WriteOutcome>> writes = batch.stream()
                    .map(key -> client.putAsync(
                            ByteString.copyFromUtf8(key),
                            ByteString.copyFromUtf8("rewritten"),
                            QUORUM.at(Level.EVENTUAL)))
                    .toList();
            assertThat(writes).map(CompletableFuture::join).hasOnlyElementsOfType(WriteOutcome.Applied.class);
        }
        assertThat(Contents.read(client, clockOffset).values())
                .containsOnlyKeys(keys)
                .allSatisfy((key, value) -> assertThat(value.text()).as(key).isEqualTo("rewritten"));
    }
}
