package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** A {@link WatchScript} cluster that archives to memory. Its journals are small. */
final class BackupScript implements BackupEvents {
    static final Duration RPO = Duration.ofMillis(1_500);

    final MemoryArchive archive = new MemoryArchive();
    final WatchScript cluster;
    int lostChains;

    BackupScript(Duration maxHold) {
        BackupSettings settings = new BackupSettings(
                RPO, Duration.ofMillis(100), 64 << 10, 20 << 20, Duration.ofDays(1), 1 << 20, maxHold);
        cluster = new WatchScript(
                NodeSetup.DEFAULT.with(WatchScript.SMALL).with(new Archiver.Target(archive, settings, this)), 3);
        awaitUpload();
    }

    @Override
    public void historyLost(int partition) {
        lostChains += partition == WatchScript.PARTITION ? 1 : 0;
    }

    long millis() {
        return cluster.observer.clock.wallMillis();
    }

    /** Returns a time whose recovery point has all earlier writes and is uploaded. */
    long awaitUpload() {
        cluster.runForMillis(3_000);
        long millis = millis();
        cluster.runForMillis(1_000);
        return millis;
    }

    /** Switches the archive off and waits until the buffers are full, so that the feeds pause. */
    void failArchive() {
        archive.setAvailable(false);
        cluster.runForMillis(35_000);
    }

    Optional<RecoveryPoint> find(long millis) throws IOException {
        return Optional.ofNullable(
                RecoveryPoint.find(archive, cluster.script.ring().clusterId(), millis, RPO)
                        .get(WatchScript.PARTITION));
    }

    /** Returns the live values under {@link WatchScript#PREFIX}. */
    Map<Key, String> restore(long millis) throws IOException {
        Map<Key, Sibling> newest = new HashMap<>();
        find(millis)
                .orElseThrow()
                .read(
                        archive,
                        (key, record) -> newest.merge(
                                key,
                                record.siblings().getFirst(),
                                BinaryOperator.maxBy(Comparator.comparing(Sibling::dot))));
        return newest.entrySet().stream()
                .filter(entry -> WatchScript.PREFIX.contains(entry.getKey())
                        && entry.getValue().isLive(millis))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> new String(entry.getValue().value(), StandardCharsets.UTF_8)));
    }
}
