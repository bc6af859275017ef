package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** A {@link WatchScript} cluster that archives to memory. Its journals are small. */
final class BackupScript implements BackupEvents {
    static final Duration RPO = Duration.ofMillis(1_500);

    final MemoryArchive archive = new MemoryArchive();
    final WatchScript cluster;
    int lostChains;

    BackupScript(Duration maxHold) {
        this(maxHold, Duration.ofDays(1));
    }

    BackupScript(Duration maxHold, Duration maxUploadDelay) {
        cluster = new WatchScript(
                NodeSetup.DEFAULT.with(WatchScript.SMALL).with(target(archive, maxHold, maxUploadDelay, this)), 3);
        awaitUpload();
    }

    static Archiver.Target target(Archive archive, Duration maxHold, Duration maxUploadDelay, BackupEvents events) {
        return new Archiver.Target(
                archive,
                "test",
                new BackupSettings(
                        RPO,
                        Duration.ofMillis(100),
                        64 << 10,
                        20 << 20,
                        Duration.ofDays(30),
                        1 << 20,
                        maxHold,
                        maxUploadDelay),
                events);
    }

    /** Makes every partition start a new chain, whose snapshot has the current keys. */
    void restartWithEmptyArchive() {
        List<SimMachine> machines = cluster.script.cluster.machines;
        machines.forEach(SimMachine::kill);
        archive.objects().clear();
        machines.forEach(SimMachine::boot);
        awaitUpload();
    }

    /** Stops all machines for the given time. */
    void restartAfter(Duration pause) {
        List<SimMachine> machines = cluster.script.cluster.machines;
        machines.forEach(SimMachine::kill);
        machines.forEach(machine -> machine.clock.offsetMillis(machine.clock.offsetMillis() + pause.toMillis()));
        machines.forEach(SimMachine::boot);
    }

    /** Repeats CompleteBackup until it has a result. */
    CompleteBackupResponse complete(String name, long expiresMillis) {
        return complete(cluster.script, cluster.observer, name, expiresMillis);
    }

    static CompleteBackupResponse complete(MoveScript script, SimMachine node, String name, long expiresMillis) {
        CompleteBackupRequest request = CompleteBackupRequest.newBuilder()
                .setName(name)
                .setCreatedMillis(node.clock.wallMillis())
                .setExpiresMillis(expiresMillis)
                .build();
        List<CompleteBackupResponse> results = new ArrayList<>();
        script.await("the backup has a result", () -> {
            StrongScript.core(node).backups().completeBackup(request, results::add);
            script.cluster.world.runForMillis(50);
            results.removeIf(CompleteBackupResponse::hasProgress);
            return !results.isEmpty();
        });
        return results.getFirst();
    }

    void renewSnapshots(List<Integer> partitions) {
        RenewSnapshotsRequest request = RenewSnapshotsRequest.newBuilder()
                .addAllPartitions(partitions)
                .setDamagedBeforeMillis(millis())
                .build();
        cluster.script.cluster.machines.forEach(
                machine -> StrongScript.core(machine).backups().renewSnapshots(request, _ -> {}));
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
                new PointSearch(archive, cluster.script.ring().clusterId())
                        .lastUntil(millis, millis - RPO.toMillis(), RPO.toMillis())
                        .get(WatchScript.PARTITION));
    }

    /** As a restore much later would find them. */
    List<RecoveryPoint> pointsAt(long millis) throws IOException {
        return new PointSearch(archive, SimOperator.CLUSTER_ID)
                .at(millis, millis + Duration.ofDays(1).toMillis());
    }

    void read(RecoveryPoint point, BiConsumer<Key, KeyRecord> consumer) throws IOException {
        read(archive, point, consumer);
    }

    static void read(Archive archive, RecoveryPoint point, BiConsumer<Key, KeyRecord> consumer) throws IOException {
        PlanWalk.records(
                        archive,
                        RestorePlan.of(archive, SimOperator.CLUSTER_ID, List.of(point))
                                .parts())
                .finish(new PlanWalk.Visitor() {
                    @Override
                    public void onRecord(RecordImporter.Item item) {
                        consumer.accept(item.key(), item.record());
                    }
                });
    }

    /** Returns the live values under {@link WatchScript#PREFIX}. */
    Map<Key, String> restore(long millis) throws IOException {
        Map<Key, Sibling> newest = new HashMap<>();
        read(
                find(millis).orElseThrow(),
                (key, record) -> newest.merge(
                        key, record.siblings().getFirst(), BinaryOperator.maxBy(Comparator.comparing(Sibling::dot))));
        return newest.entrySet().stream()
                .filter(entry -> WatchScript.PREFIX.contains(entry.getKey())
                        && entry.getValue().isLive(millis))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> new String(entry.getValue().value(), StandardCharsets.UTF_8)));
    }
}
