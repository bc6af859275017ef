package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that no two writes share a version while twelve HTTP clients write eight keys and nodes are killed. Runs for
 * {@code -Dversions.seconds} seconds (default 10).
 */
@Tag("lengthy")
class VersionsIT {
    private static final int SECONDS = Integer.getInteger("versions.seconds", 10);
    /** Minimum time between the recovery from one kill and the next kill. */
    private static final int PAUSE_SECONDS = Math.min(8, SECONDS / 3);

    private static final int TIMEOUT_SECONDS = 180;

    private static final List<String> FLAGS = List.of(
            "-Xmx160m",
            "-XX:MaxDirectMemorySize=64m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    @TempDir
    Path directory;

    @Test
    void versionsStayUniqueWhileNodesAreKilled() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses("127.21.5")) {
            nodes.start(directory, 3, FLAGS);
            List<String> addresses =
                    IntStream.range(0, 3).mapToObj(nodes::address).toList();
            HttpWriters writers = new HttpWriters(addresses, 12, 8);
            awaitServed(writers, addresses);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            int kills = 0;
            do {
                long before = writers.writes();
                Awaitility.await("some seconds of writing")
                        .pollDelay(PAUSE_SECONDS, TimeUnit.SECONDS)
                        .atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .until(() -> writers.violation().isPresent() || writers.writes() > before);
                nodes.killAndStart(directory, kills++ % 3, FLAGS);
                awaitServed(writers, addresses);
            } while (System.nanoTime() < end && writers.violation().isEmpty());
            writers.stop();

            System.out.println(writers.writes() + " writes, " + writers.reads() + " reads, " + kills + " kills in "
                    + SECONDS + " s");
            assertThat(writers.violation()).isEmpty();
            assertThat(writers.writes()).isGreaterThan(10L * kills);
        }
    }

    /** Waits until all nodes serve reads. An earlier second kill would leave no quorum. */
    private static void awaitServed(HttpWriters writers, List<String> addresses) {
        Awaitility.await("every node serves")
                .atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .until(() ->
                        writers.violation().isPresent() || addresses.stream().allMatch(writers::servesQuorumReads));
    }
}
