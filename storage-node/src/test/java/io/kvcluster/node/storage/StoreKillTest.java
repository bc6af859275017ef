package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.index.IndexFactory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a writing process with SIGKILL at random moments, using real files and MapDB. Afterwards every acknowledged
 * version must be present with the value that was written. {@code -Dkills=100} (make torture) runs the long version.
 */
@Tag("lengthy")
class StoreKillTest {
    private static final int KILLS = Integer.getInteger("kills", 15);
    private static final int MAX_LINES_BEFORE_KILL = 2_000;

    @TempDir
    private Path directory;

    private final SplittableRandom random = new SplittableRandom();
    private final int[] acknowledged = new int[KilledWriter.KEYS];
    private int issuedBelow = 1;
    private int incarnation;

    @Test
    void everyAcknowledgedWriteOutlivesKillsAtRandomMoments() throws Exception {
        for (int kill = 1; kill <= KILLS; kill++) {
            int lines = writeUntilKilled();
            verify();
            System.out.printf("kill -9 %d of %d: %d acknowledged, all there%n", kill, KILLS, lines);
        }
    }

    /**
     * Starts the writer and kills it after a random number of acknowledgements, sometimes after the first. Returns the
     * number of acknowledgements read.
     */
    private int writeUntilKilled() throws Exception {
        Process writer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KilledWriter.class.getName(),
                        directory.toString(),
                        Integer.toString(issuedBelow))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        int killAt = random.nextInt(5) == 0 ? 1 : 1 + random.nextInt(MAX_LINES_BEFORE_KILL);
        int lines = 0;
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(writer.getInputStream(), StandardCharsets.US_ASCII))) {
            String opened = out.readLine();
            assertThat(opened).as("the writer's first line").startsWith("open ");
            int now = Integer.parseInt(opened.split(" ")[1]);
            assertThat(now).as("incarnation after a graceful shutdown").isEqualTo(Math.max(1, incarnation));
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                recordAcknowledgement(line);
                if (++lines == killAt) {
                    writer.toHandle().destroyForcibly();
                }
            }
        }
        assertThat(writer.waitFor()).as("exit code of a killed process").isEqualTo(128 + 9);
        return lines;
    }

    private void recordAcknowledgement(String line) {
        String[] said = line.split(" ");
        int key = Integer.parseInt(said[0]);
        int version = Integer.parseInt(said[1]);
        acknowledged[key] = Math.max(acknowledged[key], version);
        issuedBelow = Math.max(issuedBelow, version + 1_000);
    }

    private void verify() throws Exception {
        FileDisk disk = new FileDisk(directory);
        try (SystemEnvironment environment = new SystemEnvironment(disk)) {
            Loop[] loops = {environment.newLoop("loop-0", 4_096), environment.newLoop("loop-1", 4_096)};
            Store store = Store.open(
                    KilledWriter.config(), environment, IndexFactory.withHeap(32L << 20), loops, StoreListener.NONE);
            assertThat(store.identity().incarnation())
                    .as("incarnation after a kill")
                    .isEqualTo(Math.max(1, incarnation) + 1);
            incarnation = store.identity().incarnation();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> store.report().indexReady());
            assertThat(store.report().suspectPartitions()).isZero();
            List<CompletableFuture<Void>> checks = new ArrayList<>();
            for (int key = 0; key < KilledWriter.KEYS; key++) {
                checks.add(check(store, loops, key));
            }
            CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
            CountDownLatch closed = new CountDownLatch(1);
            store.close(closed::countDown);
            assertThat(closed.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    private CompletableFuture<Void> check(Store store, Loop[] loops, int key) {
        CompletableFuture<Void> checked = new CompletableFuture<>();
        check(store, loops, key, checked);
        return checked;
    }

    private void check(Store store, Loop[] loops, int key, CompletableFuture<Void> checked) {
        int partition = key % KilledWriter.PARTITIONS;
        loops[partition % loops.length].post(() -> {
            Lookup lookup = store.lookup(partition, KilledWriter.key(key));
            switch (lookup) {
                case Lookup.Absent() ->
                    completeWithAssertion(
                            checked, () -> assertThat(acknowledged[key]).isZero());
                case Lookup.Unavailable(String why) -> checked.completeExceptionally(new AssertionError(why));
                case Lookup.Found found ->
                    store.read(partition, KilledWriter.key(key), found.at(), value -> {
                        if (value instanceof ReadResult.Gone) { // Compaction moved the record after the lookup.
                            check(store, loops, key, checked);
                        } else {
                            completeWithAssertion(checked, () -> assertMatches(key, found, value));
                        }
                    });
            }
        });
    }

    private void assertMatches(int key, Lookup.Found found, ReadResult value) {
        int version = ByteBuffer.wrap(found.meta()).getInt();
        assertThat(version).as("version of key %d", key).isGreaterThanOrEqualTo(acknowledged[key]);
        assertThat(value)
                .isInstanceOfSatisfying(
                        ReadResult.Bytes.class,
                        bytes -> assertThat(bytes.record()).isEqualTo(KilledWriter.value(key, version)));
    }

    private static void completeWithAssertion(CompletableFuture<Void> checked, Runnable assertion) {
        try {
            assertion.run();
            checked.complete(null);
        } catch (AssertionError wrong) {
            checked.completeExceptionally(wrong);
        }
    }
}
