package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tier2")
@Tag("backup")
class ArchiveMetricsIT {
    private static final String SUBNET = "127.90.41";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void nodesStartWithoutTheirArchiveAndReportItsState(@TempDir Path directory) throws Exception {
        Path archive = directory.resolve("archive");
        try (ThreeNodes nodes = new ThreeNodes(
                directory, SUBNET, Map.of("KV_BACKUP_DIR", archive.toString(), "KV_BACKUP_RPO_MILLIS", "3000"))) {
            nodes.startAll();
            nodes.pushFirstRing("LastWriterWins");

            await().atMost(PATIENCE)
                    .until(() -> metric("kvstore_ready") == 1
                            && metric("kvstore_archive_errors_total{reason=\"unreachable\"}") > 0
                            && metric("kvstore_archive_lag_seconds") > 0);
            assertThat(nodes.status(0).getArchive().getLagMillis()).isPositive();
            assertThat(metric("kvstore_archive_rpo_seconds")).isEqualTo(3);
            assertThat(metric("kvstore_archive_uploaded_bytes_total")).isZero();

            Files.createDirectory(archive);

            await().atMost(PATIENCE).until(() -> metric("kvstore_archive_uploaded_bytes_total") > 0);
        }
    }

    private static double metric(String series) throws IOException {
        try (InputStream page =
                URI.create("http://" + SUBNET + ".1:8080/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(series + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
