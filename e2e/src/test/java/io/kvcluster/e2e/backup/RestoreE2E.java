package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.Address;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.ReleasedClient;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Slowness;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is destroyed under load, and restored from its archive. */
@Scenario
@Tag(Scenario.BACKUP)
@Tag(Scenario.TIER_2)
final class RestoreE2E {
    private final Target target;

    RestoreE2E(Target target) {
        this.target = target;
    }

    @Test
    @Tag(Ability.NEEDS_SHARED_VOLUME)
    void aVolumeRestoresTheNotedTimeIntoAnotherShape(@TempDir Path directory) throws Exception {
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location());
                Slowness slowness = Slowness.watch()) {
            Cluster source = backups.source("lost", Backups.threeMembers(target));
            Instant noted;
            List<Write> history;
            try (Workload workload = new Workload(source)) {
                workload.run(Duration.ZERO, 300);
                noted = workload.run(Duration.ofSeconds(2), 100);
                workload.run(Duration.ofSeconds(1), 100);
                backups.backUp(source, "lost-last");
                history = workload.stop();
            }
            backups.destroy(source);

            Cluster restored = backups.create(
                    "from-volume",
                    backups.restoring(Backups.otherShape(target), source, Map.of("time", noted.toString())));
            new Restore(restored, history).assertAt(noted, slowness.factor());
            assertReleasedClientWorks(restored, directory);
        }
    }

    private static void assertReleasedClientWorks(Cluster cluster, Path directory) throws Exception {
        List<Address> seeds =
                cluster.nodes().stream().map(node -> node.address().grpc()).toList();
        try (ReleasedClient client = ReleasedClient.of(Release.PREVIOUS, directory, seeds)) {
            for (Level level : List.of(Level.EVENTUAL, Level.QUORUM, Level.ALL, Level.STRONG)) {
                String key = Workload.key(level.ordinal());
                assertThat(client.get(key, level)).isEqualTo("rewritten");
                client.put(key, level.label(), level);
                assertThat(client.get(key, level)).isEqualTo(level.label());
            }
        }
    }

    /** Backup is enabled on a cluster that has data, so the snapshots are not empty. */
    @Test
    @Tag(Scenario.LENGTHY)
    @Tag(Ability.NEEDS_S3)
    void aBucketRestoresATimeANamedBackupAndTheLatestPoint(@TempDir Path directory) throws Exception {
        Kv kv = new Kv(target, directory);
        try (Bucket bucket = new Bucket(target, directory);
                Backups backups = new Backups(target, bucket.location());
                Slowness slowness = Slowness.watch()) {
            Cluster source = backups.create("points", Backups.threeMembers(target));
            source.awaitSettled();
            Instant noted;
            Instant named;
            Instant namedCompleted;
            Instant last;
            List<Write> history = new ArrayList<>();
            try (Workload before = new Workload(source)) {
                before.preload("early/", 300, 100);
                before.run(Duration.ZERO, 300);
                history.addAll(before.stop());
            }
            backups.source(source.name(), Backups.threeMembers(target));
            try (Workload workload = new Workload(source)) {
                noted = workload.run(Duration.ofSeconds(5), 400);
                JsonNode backup = kv.manage("backup", source.name(), "--name", "points-named");
                namedCompleted = Instant.now();
                assertThat(backup.path("state").asText()).isEqualTo("Completed");
                named = Instant.parse(backup.path("time").asText());
                workload.run(Duration.ofSeconds(2), 200);
                last = backups.backUp(source, "points-last");
                history.addAll(workload.stop());
            }
            backups.destroy(source);

            Cluster atTime = backups.create(
                    "at-time", backups.restoring(Backups.otherShape(target), source, Map.of("time", noted.toString())));
            new Restore(atTime, history).assertAt(noted, slowness.factor());
            backups.destroy(atTime);

            Cluster fromBackup = backups.cluster("from-backup");
            Path manifest = Files.writeString(
                    directory.resolve("cluster.yaml"), Backups.oneMember(target).yaml(fromBackup.name()));
            List<String> restore = new ArrayList<>(List.of(
                    "restore",
                    source.name(),
                    "--name",
                    fromBackup.name(),
                    "--backup",
                    "points-named",
                    "-f",
                    manifest.toString()));
            restore.addAll(bucket.options());
            assertThat(kv.manage(restore.toArray(String[]::new)).path("phase").asText())
                    .isEqualTo("Completed");
            new Restore(fromBackup, history).assertCovers(named, namedCompleted);
            backups.destroy(fromBackup);

            Cluster latest = backups.create(
                    "from-latest",
                    backups.restoring(Spec.of(target).with("replicas", 4).with("partitions", 8), source, Map.of()));
            new Restore(latest, history).assertCovers(last, Instant.now());
        }
    }
}
