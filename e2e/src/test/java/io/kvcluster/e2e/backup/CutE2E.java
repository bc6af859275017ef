package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Accounts;
import io.kvcluster.e2e.traffic.TxnTraffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore, an undo, an export and a get show a state that really existed. */
@Scenario
@Tag(Scenario.BACKUP)
@Tag(Scenario.TIER_2)
final class CutE2E {
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));
    private static final String LARGE = "x".repeat(1 << 20);

    private final Target target;
    private final List<String> connection = new ArrayList<>();

    @TempDir
    private Path directory;

    CutE2E(Target target) {
        this.target = target;
    }

    @Test
    @Tag(Ability.NEEDS_S3)
    void exportsAndARestoreFromS3HaveNoHolesAndWholeTransfers() throws Exception {
        try (Production production = new Production(target, Files.createDirectory(directory.resolve("s3")))) {
            Cluster cluster =
                    production.create("cut", production.spec(Production.MEMORY).with("partitions", 16));
            connection.addAll(new Kv(target, directory).connectionTo(cluster));
            AtomicBoolean done = new AtomicBoolean();
            AtomicInteger written = new AtomicInteger();
            Instant time;
            try (KvClient client = cluster.connect();
                    TxnTraffic transfers = new TxnTraffic(cluster.connect(), Duration.ofMillis(20))) {
                put(client, "large", LARGE);
                CompletableFuture<?> sequence = CompletableFuture.runAsync(() -> {
                    while (!done.get()) {
                        put(client, "sequence/" + written.get(), "v");
                        written.incrementAndGet();
                    }
                });
                try {
                    await().atMost(target.patience()).until(() -> transfers.transfers() > 50 && written.get() > 200);
                    // The first transaction starts the Raft groups, after which the cuts resume.
                    Production.awaitArchived(cluster, target.patience());
                    time = Instant.ofEpochMilli(System.currentTimeMillis());
                    int before = written.get();

                    assertThat(assertWhole(export("now.jsonl"))).isGreaterThanOrEqualTo(before);
                } finally {
                    done.set(true);
                }
                sequence.join();
                assertThat(transfers.finish()).isEmpty();
            }

            Map<String, String> exported = export("earlier.jsonl", "--time", time.toString());
            Map<String, String> restored = new TreeMap<>();
            production
                    .valuesAt(cluster, time, production.oneMember().with("partitions", 8))
                    .orElseThrow()
                    .forEach((key, value) -> restored.put(key, value.text()));

            assertThat(assertWhole(restored)).isLessThan(written.get());
            assertThat(assertWhole(exported)).isEqualTo(assertWhole(restored));
            assertThat(restored.keySet()).isEqualTo(exported.keySet());
            assertThat(LARGE.equals(exported.get("large"))).isTrue();
            JsonNode window = Backups.status(cluster).path("backup");
            assertThat(window.path("latestRecoveryTime").isTextual())
                    .as("%s", window)
                    .isTrue();
        }
    }

    /** The cluster's clock is ahead, so the clock of {@code kv} is behind. */
    @Test
    @Tag(Ability.NEEDS_SHARED_VOLUME)
    @Tag(Ability.NEEDS_CLOCK_OFFSET)
    void anUndoRestoresTheLastWritesWhateverTheClientsClockSays() throws Exception {
        Duration ahead = Duration.ofSeconds(15);
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location())) {
            Cluster cluster = backups.source("brief", Backups.oneMember(target));
            connection.addAll(new Kv(target, directory).connectionTo(cluster));
            target.shiftClock(cluster.podNames().getFirst(), ahead);
            try (KvClient client = cluster.connect()) {
                for (String key : List.of("a/session", "a/balance", "brief")) {
                    put(client, key, "old");
                }
                backups.backUp(cluster, "brief-old");
                delete(client, "a/session");
                put(client, "a/balance", "new");
                Instant time =
                        Instant.ofEpochMilli(System.currentTimeMillis() + 1).plus(ahead);
                await().until(() -> Instant.now().plus(ahead).isAfter(time.plusSeconds(1)));
                delete(client, "a/balance");
                put(client, "brief", "new");
                delete(client, "brief");

                kv("undo", "brief", "--confirm");
                assertThat(kv("get", "a/balance", "--time", time.toString())
                                .path("value")
                                .asText())
                        .isEqualTo("new");
                kv("undo", "--prefix", "a/", "--time", time.toString(), "--confirm");
            }

            assertThat(export("undone.jsonl")).isEqualTo(Map.of("a/balance", "new", "brief", "new"));
        }
    }

    /** Returns the length of the sequence. */
    private static int assertWhole(Map<String, String> values) {
        Set<String> sequence = values.keySet().stream()
                .filter(key -> key.startsWith("sequence/"))
                .collect(Collectors.toSet());
        assertThat(sequence).isNotEmpty();
        assertThat(IntStream.range(0, sequence.size()).filter(i -> !sequence.contains("sequence/" + i)))
                .as("holes in the sequence")
                .isEmpty();
        List<Long> balances = Accounts.KEYS.stream()
                .map(key -> Long.parseLong(values.getOrDefault(key.toStringUtf8(), "0")))
                .toList();
        assertThat(balances).anyMatch(balance -> balance != 0);
        assertThat(balances.stream().mapToLong(Long::longValue).sum())
                .as("the total of %s", balances)
                .isZero();
        return sequence.size();
    }

    private Map<String, String> export(String name, String... options) throws IOException, InterruptedException {
        Path file = directory.resolve(name);
        List<String> arguments = new ArrayList<>(List.of("export", file.toString()));
        arguments.addAll(List.of(options));
        assertThat(kv(arguments.toArray(String[]::new)).required("cut").asBoolean())
                .isTrue();
        Map<String, String> values = new TreeMap<>();
        ObjectMapper json = new ObjectMapper();
        for (String line : Files.readAllLines(file)) {
            JsonNode entry = json.readTree(line);
            values.put(entry.required("key").asText(), entry.required("value").asText());
        }
        return values;
    }

    private static void put(KvClient client, String key, String value) {
        assertThat(client.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), QUORUM))
                .isInstanceOf(WriteOutcome.Applied.class);
    }

    private static void delete(KvClient client, String key) {
        assertThat(client.delete(ByteString.copyFromUtf8(key), QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
    }

    private JsonNode kv(String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(connection);
        return new Kv(target, directory).run(all);
    }
}
