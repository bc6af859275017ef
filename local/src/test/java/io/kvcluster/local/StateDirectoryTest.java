package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state directory that was moved or copied uses only its own volumes and processes. */
@Tag("tier2")
class StateDirectoryTest {
    @TempDir
    Path parent;

    @Test
    void aMovedDirectoryKeepsItsData() throws Exception {
        Path original = Files.createDirectory(parent.resolve("original"));
        try (TinyCluster tiny = TinyCluster.start(original)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
        }
        Path moved = Files.move(original, parent.resolve("moved"));

        try (TinyCluster tiny = TinyCluster.start(moved)) {
            assertThat(starts(tiny)).isEqualTo("xx");
        }
        assertThat(original).doesNotExist();
    }

    @Test
    void aCopyOfARunningClusterLeavesTheOriginalAlone() throws Exception {
        Path original = Files.createDirectory(parent.resolve("original"));
        Path copy = parent.resolve("copy");
        try (TinyCluster first = TinyCluster.start(original)) {
            first.createStatefulSet("t", 1, "Parallel");
            first.awaitReady("t-0");
            Process running = first.cluster.pod("t-0").orElseThrow().process();
            assertThat(new ProcessBuilder("cp", "-a", original.toString(), copy.toString())
                            .start()
                            .waitFor())
                    .isZero();

            try (TinyCluster second = TinyCluster.start(copy)) {
                assertThat(starts(second)).isEqualTo("xx");
                assertThat(second.getFromPod("t-0", "/env?DATA_DIR")).startsWith(copy.toString());
            }

            assertThat(running.isAlive()).isTrue();
            assertThat(starts(first)).isEqualTo("x");
        }
    }

    /** Returns one "x" for each time a pod has started on this volume. */
    private static String starts(TinyCluster tiny) {
        return TinyCluster.await()
                .ignoreExceptions()
                .until(() -> tiny.getFromPod("t-0", "/starts"), text -> !text.isEmpty());
    }
}
