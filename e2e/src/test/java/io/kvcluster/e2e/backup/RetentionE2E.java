package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retention keeps all objects for 48 hours, so the source's clock advances by days. */
@Scenario
@Tag(Scenario.BACKUP)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_CLOCK_OFFSET)
final class RetentionE2E {
    private static final Duration STEP = Duration.ofDays(4);
    private static final int STEPS = 3;
    private static final int PARTITIONS = 8;

    private final Target target;

    RetentionE2E(Target target) {
        this.target = target;
    }

    @Test
    void anUnexpiredBackupAndTheLatestPointSurviveRetention(@TempDir Path directory) throws Exception {
        try (Bucket bucket = new Bucket(target, directory);
                Backups backups = new Backups(target, bucket.location())) {
            Cluster source = backups.source("aged", Backups.oneMember(target));
            Duration offset = STEP.multipliedBy(STEPS);
            Instant kept;
            Instant keptCompleted;
            List<Write> history;
            try (Workload workload = new Workload(source)) {
                workload.run(Duration.ZERO, 300);
                kept = backups.backUp(source, "aged-kept");
                keptCompleted = Instant.now();
                workload.run(Backups.RPO, 200);
                for (int step = 1; step <= STEPS; step++) {
                    Instant shifted = Instant.now().plus(STEP.multipliedBy(step));
                    target.shiftClock(source.podNames().getFirst(), STEP.multipliedBy(step));
                    awaitObjects(bucket, "/snapshots/\\d+/(\\d+)-[0-9a-f]+$", shifted, PARTITIONS);
                    awaitObjects(
                            bucket,
                            "/log/.+/(\\d+)-",
                            Instant.now().plus(STEP.multipliedBy(step)).plusSeconds(2),
                            1); // Deletion follows a run of an earlier day.
                    if (step == STEPS - 1) {
                        Backups.applyRetention(source, "announcement");
                    }
                }
                history = workload.stop();
            }
            Instant stopped = Instant.now().plus(offset);
            awaitObjects(bucket, "/log/.+/(\\d+)-", stopped.plus(Backups.RPO), 1);

            Set<String> before = bucket.objects().keySet();
            Backups.applyRetention(source, "first");
            Backups.applyRetention(source, "second");
            assertThat(Sets.difference(before, bucket.objects().keySet()))
                    .as("deleted objects")
                    .anyMatch(key -> key.contains("/log/"))
                    .anyMatch(key -> key.contains("/snapshots/"));
            assertThat(backups.backupStatus("aged-kept").path("state").asText()).isEqualTo("Completed");
            backups.destroy(source);

            Cluster named = backups.create(
                    "from-kept", backups.restoring(Backups.oneMember(target), source, Map.of("backup", "aged-kept")));
            new Restore(named, history).assertCovers(kept, keptCompleted);
            backups.destroy(named);

            // The import waits until the node's clock has reached the versions.
            Cluster latest =
                    backups.create("from-aged", backups.restoring(Backups.oneMember(target), source, Map.of()));
            latest.awaitStatus("loading", _ -> Restore.phase(latest).equals("Loading"));
            target.shiftClock(latest.podNames().getFirst(), offset);
            Instant completeUntil = Restore.awaitCompleted(latest);
            assertThat(completeUntil).isAfter(stopped);
            new Restore(latest, history)
                    .assertContents(completeUntil, Instant.now().plus(offset), offset);
        }
    }

    /** @param pattern matches object keys; its group is the time of the object's creation */
    private void awaitObjects(Bucket bucket, String pattern, Instant since, int count) {
        Pattern keys = Pattern.compile(pattern);
        await(count + " objects " + pattern + " since " + since)
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(500))
                .until(() -> bucket.objects().keySet().stream()
                                .map(keys::matcher)
                                .filter(key -> key.find() && Long.parseLong(key.group(1)) >= since.toEpochMilli())
                                .count()
                        >= count);
    }
}
