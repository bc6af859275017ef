package io.kvcluster.node.backup;

import com.google.common.collect.Iterables;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.proto.backup.ArchivedBackup;
import io.kvcluster.proto.backup.RetentionReport;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One run of retention over a cluster's archive. It marks the objects that are needed, and deletes the others. Blocks.
 *
 * <p><b>Must</b>: it keeps everything that is needed by a backup with a manifest, by the newest recovery points and by those in the
 * window, and all objects younger than 48 hours. It deletes nothing if a listing or a header could not be read, or while a backup is running.
 */
public final class Retention {
    /** Protects uploads in progress. A node discards an object that it could not upload in half this time. */
    static final Duration MIN_AGE = Duration.ofHours(48);
    /** A chunk follows its predecessor within this time, unless that is the partition's newest. */
    static final Duration MAX_CHUNK_GAP = Duration.ofHours(1);

    /** A restore that began before its time left the window has this long to finish. Shorter than the interval between runs. */
    private static final Duration RESTORE_GRACE = Duration.ofHours(23);

    /** Covers the longest recovery point objective, and the differences between the clocks that name the chunks of a chain. */
    private static final long MARGIN_MILLIS = Duration.ofMinutes(70).toMillis();

    private final ClusterArchive cluster;
    private final int partitions;
    private final long nowMillis;
    private final long windowStartMillis;

    /** Restores to earlier times are refused after this run. */
    private final long announcedMillis;

    /** Every later time keeps its objects. */
    private long horizonMillis;

    /** No earlier time has a snapshot of every partition. */
    private long snapshotsFromMillis;

    private final RetentionReport.Builder report = RetentionReport.newBuilder();

    /** The name of each object, and its name with its size. */
    private final Fingerprints existing = new Fingerprints();

    private final Fingerprints neededByBackups = new Fingerprints();
    private final Set<String> neededSnapshots = new TreeSet<>();
    private final List<String> expiredManifests = new ArrayList<>();
    private String newestIntactManifest = "";
    private long keepLogsFromMillis;

    public Retention(Archive archive, String clusterId, int partitions, Duration window, long nowMillis) {
        this.cluster = new ClusterArchive(archive, clusterId);
        this.partitions = partitions;
        this.nowMillis = nowMillis;
        this.windowStartMillis = nowMillis - window.toMillis();
        this.announcedMillis = Math.min(windowStartMillis, nowMillis - MIN_AGE.toMillis());
    }

    /**
     * @param expected the backups whose manifests must exist
     * @param backupRunning evaluated just before the first deletion
     */
    public RetentionReport run(List<ArchivedBackup> expected, BooleanSupplier backupRunning) throws IOException {
        horizonMillis = effectiveHorizon();
        keepLogsFromMillis = horizonMillis - MARGIN_MILLIS;
        // A manifest is written after its objects, so the manifests are listed first.
        List<Archive.Entry> manifests = listManifests(expected);
        forEachObject(object -> {
            existing.add(object.name());
            existing.add(object.toString());
            report.setArchiveBytes(report.getArchiveBytes() + object.bytes());
        });
        for (Archive.Entry manifest : manifests) {
            markBackup(manifest.name());
        }
        markNewestPoints();
        try {
            markWindow();
            new PointSearch(cluster.archive(), cluster.layout().clusterId())
                    .firstUsableFrom(
                            Math.max(Math.max(windowStartMillis, snapshotsFromMillis), cluster.horizonMillis()))
                    .ifPresent(report::setEarliestMillis);
        } catch (DamagedArchiveException damaged) {
            defer(damaged.getMessage() + "; retention resumes when the recovery window no longer needs the object");
        }
        if (backupRunning.getAsBoolean()) {
            defer("a backup is running");
        }
        if (report.getDeferred().isEmpty()) {
            sweep();
        }
        return report.build();
    }

    private void defer(String reason) {
        if (report.getDeferred().isEmpty()) {
            report.setDeferred(reason);
        }
    }

    /** Returns the latest horizon that was announced so long ago that no running restore precedes it. */
    private long effectiveHorizon() throws IOException {
        for (Archive.Entry marker :
                cluster.list(cluster.layout().horizonFolder()).reversed()) {
            try {
                Horizon horizon = ObjectFormat.open(cluster.archive(), marker.name(), Horizon.class)
                        .header();
                if (horizon.announcedAtMillis() <= nowMillis - RESTORE_GRACE.toMillis()) {
                    return horizon.millis();
                }
            } catch (DamagedArchiveException damaged) {
                defer(damaged.getMessage() + "; delete it");
            }
        }
        return 0;
    }

    /** Some servers end a listing early, and report it as complete. */
    private List<Archive.Entry> listManifests(List<ArchivedBackup> expected) throws IOException {
        String end = cluster.layout().backupsEnd();
        try {
            cluster.archive().get(end, 0, 1);
        } catch (NoSuchFileException _) {
            cluster.archive().put(end, new byte[1]);
        }
        List<Archive.Entry> listed = cluster.archive().list(cluster.layout().backupFolder(), "");
        if (listed.stream().noneMatch(entry -> entry.name().equals(end))) {
            deferForListing(end);
        }
        List<Archive.Entry> manifests = listed.stream()
                .filter(entry -> ArchiveLayout.hasTime(entry.name()))
                .toList();
        Set<ArchivedBackup> found = manifests.stream()
                .map(entry -> ArchivedBackup.newBuilder()
                        .setName(ArchiveLayout.backupName(entry.name()))
                        .setCreatedMillis(ArchiveLayout.millisOf(entry.name()))
                        .build())
                .collect(Collectors.toSet());
        expected.stream()
                .filter(backup -> !found.contains(backup))
                .forEach(backup -> defer("the archive lists no manifest of KvBackup " + backup.getName()
                        + "; put the manifest back, or delete the KvBackup"));
        return manifests;
    }

    private void deferForListing(String object) {
        defer("the server's listing lacks " + object + ", which exists; use a server whose listings are complete");
    }

    // --- marking

    /** <b>Must</b>: an expired backup keeps its objects in the run that deletes its manifest. No manifest ever lacks its objects. */
    private void markBackup(String name) throws IOException {
        ArchivedBackup.Builder backup = report.addBackupsBuilder()
                .setName(ArchiveLayout.backupName(name))
                .setCreatedMillis(ArchiveLayout.millisOf(name));
        BackupManifest manifest;
        try {
            manifest = cluster.manifest(name);
        } catch (DamagedArchiveException damaged) {
            backup.setDamage(String.valueOf(damaged.getMessage()));
            defer(damaged.getMessage() + "; put an intact copy in its place, or delete it");
            return;
        }
        manifest.objects().forEach(object -> neededByBackups.add(object.name()));
        manifest.objects().stream()
                .filter(object -> !existing.contains(object.toString()))
                .findFirst()
                .ifPresent(object -> backup.setDamage("archive object " + object.name()
                        + " is missing or no longer has " + object.bytes() + " bytes"));
        if (manifest.expiresMillis() != 0 && manifest.expiresMillis() < nowMillis) {
            expiredManifests.add(name);
        }
        if (backup.getDamage().isEmpty()) {
            newestIntactManifest = name;
        }
    }

    private void markNewestPoints() throws IOException {
        try {
            PointSearch search =
                    new PointSearch(cluster.archive(), cluster.layout().clusterId());
            List<RecoveryPoint> whole = search.newest(0).orElse(List.of());
            Optional<List<RecoveryPoint>> newest =
                    search.allowingPartialTransactions().newest(0);
            if (newest.isEmpty()) {
                defer("not every partition has a recovery point yet");
                return;
            }
            for (RecoveryPoint point : Iterables.concat(whole, newest.get())) {
                markSnapshot(point.baseSnapshot(
                        cluster,
                        cluster.log(point.logObject())
                                .chunk(point.logObject(), point.partition())
                                .snapshot()));
            }
            RestorePlan.of(cluster.archive(), cluster.layout().clusterId(), newest.get());
        } catch (DamagedArchiveException damaged) {
            IntStream.range(0, partitions).forEach(report::addDamagedPartitions);
            defer(damaged.getMessage() + "; the nodes take new snapshots");
        }
    }

    /**
     * Only the first chunks of the window can need objects from before it, so the later headers are not read. The exception is a store's first
     * object after a pause, which may continue an old branch.
     */
    private void markWindow() throws IOException {
        // By partition: a snapshot that is the base of every later point that names it.
        Map<Integer, String> marked = new TreeMap<>();
        Map<String, Long> lastByStore = new HashMap<>();
        Map<Integer, Long> firstByPartition = new HashMap<>();
        long[] readUntil = {0};
        cluster.logsFrom(horizonMillis - MARGIN_MILLIS, log -> {
            long millis = ArchiveLayout.millisOf(log.name());
            Long previous = lastByStore.put(ArchiveLayout.storeOf(log.name()), millis);
            if (firstByPartition.size() == partitions
                    && millis > readUntil[0]
                    && previous != null
                    && millis - previous <= MAX_CHUNK_GAP.toMillis()) {
                return true;
            }
            for (Chunk chunk : cluster.log(log.name()).chunks()) {
                // The archive was emptied, and the chain had not ended yet.
                if (millis < snapshotsFromMillis && isMissing(chunk.snapshot())) {
                    continue;
                }
                if (millis >= horizonMillis && firstByPartition.putIfAbsent(chunk.partition(), millis) == null) {
                    readUntil[0] = millis + MARGIN_MILLIS;
                }
                if (!chunk.parent().isEmpty()) {
                    requireExisting(chunk.parent(), Chunk.Header.class);
                }
                if (!chunk.snapshot().equals(marked.get(chunk.partition()))) {
                    markSnapshot(chunk.snapshot());
                    for (RecoveryPoint point : Iterables.concat(
                            RecoveryPoint.ofCuts(log.name(), chunk), RecoveryPoint.of(log.name(), chunk))) {
                        String base = point.baseSnapshot(cluster, chunk.snapshot());
                        if (base.equals(chunk.snapshot())) {
                            marked.put(chunk.partition(), base);
                            break;
                        }
                        markSnapshot(base);
                    }
                }
            }
            return true;
        });
    }

    private boolean isMissing(String object) throws IOException {
        try {
            return !existing.contains(object) && cluster.archive().get(object, 0, 1).length == 0;
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /** Keeps the snapshot and the log since its start. */
    private void markSnapshot(String name) throws IOException {
        Snapshot snapshot = cluster.snapshot(name);
        for (int part = 0; part < snapshot.parts(); part++) {
            requireExisting(ArchiveLayout.part(name, part), Section.class);
        }
        String preceding = snapshot.preceding();
        keepLogsFromMillis = Math.min(
                keepLogsFromMillis, ArchiveLayout.millisOf(preceding.isEmpty() ? name : preceding) - MARGIN_MILLIS);
        if (ArchiveLayout.millisOf(name) < horizonMillis) {
            neededSnapshots.add(name);
        }
    }

    /** An object that the listing lacks may have been uploaded since. */
    private void requireExisting(String object, Class<? extends Record> header) throws IOException {
        if (!existing.contains(object)) {
            ObjectFormat.open(cluster.archive(), object, header);
            if (ArchiveLayout.millisOf(object) < nowMillis - MIN_AGE.toMillis()) {
                deferForListing(object);
            }
        }
    }

    // --- deleting

    private interface ObjectVisitor {
        void visit(Archive.Entry object) throws IOException;
    }

    private void forEachObject(ObjectVisitor visitor) throws IOException {
        cluster.logsFrom(0, log -> {
            visitor.visit(log);
            return true;
        });
        for (int partition = 0; partition < partitions; partition++) {
            List<Archive.Entry> snapshots = cluster.list(cluster.layout().snapshotFolder(partition));
            if (!snapshots.isEmpty()) {
                snapshotsFromMillis = Math.max(
                        snapshotsFromMillis,
                        ArchiveLayout.millisOf(snapshots.getFirst().name()));
            }
            for (Archive.Entry object : snapshots) {
                visitor.visit(object);
            }
        }
    }

    private boolean isNeeded(String object) {
        long millis = ArchiveLayout.millisOf(object);
        return neededByBackups.contains(object)
                || (object.startsWith(cluster.layout().logFolder())
                        ? millis >= keepLogsFromMillis
                        : millis >= horizonMillis || neededSnapshots.contains(ArchiveLayout.snapshotOf(object)));
    }

    private void sweep() throws IOException {
        announceHorizon();
        forEachObject(object -> {
            if (!isNeeded(object.name())) {

                cluster.archive().delete(object.name());
                report.setDeletedObjects(report.getDeletedObjects() + 1)
                        .setArchiveBytes(report.getArchiveBytes() - object.bytes());
            }
        });
        for (String manifest : expiredManifests) {
            if (!manifest.equals(newestIntactManifest)
                    && ArchiveLayout.millisOf(manifest) < nowMillis - MIN_AGE.toMillis()) {
                cluster.archive().delete(manifest);
            }
        }
    }

    /** Lets a restore to an earlier time fail with the true cause, and not with a missing object. */
    private void announceHorizon() throws IOException {
        List<Archive.Entry> earlier = cluster.list(cluster.layout().horizonFolder());
        if (announcedMillis > cluster.horizonMillis()) {
            cluster.archive()
                    .put(
                            cluster.layout().horizon(announcedMillis),
                            new ObjectFormat.Writer().finish(new Horizon(announcedMillis, nowMillis)));
        }
        for (Archive.Entry marker : earlier) {
            if (ArchiveLayout.millisOf(marker.name()) < horizonMillis - MIN_AGE.toMillis()) {
                cluster.archive().delete(marker.name());
            }
        }
    }

    /** The content of a marker. A restore uses only its name. */
    record Horizon(long millis, @ObjectFormat.Added long announcedAtMillis) {}
}
