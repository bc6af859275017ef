package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.proto.backup.ArchivedBackup;
import io.kvcluster.proto.backup.RetentionReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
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
    /** Covers the longest recovery point objective, and the differences between the clocks that name the chunks of a chain. */
    private static final long MARGIN_MILLIS = Duration.ofMinutes(70).toMillis();

    private final ClusterArchive cluster;
    private final int partitions;
    private final long nowMillis;
    private final long windowStartMillis;

    /** Every later time stays restorable. */
    private long horizonMillis;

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
        this.horizonMillis = Math.min(windowStartMillis, nowMillis - MIN_AGE.toMillis());
    }

    /** @param backupRunning evaluated just before the first deletion */
    public RetentionReport run(BooleanSupplier backupRunning) throws IOException {
        // A window that was made longer does not bring back deleted objects.
        horizonMillis = Math.max(horizonMillis, cluster.horizonMillis());
        keepLogsFromMillis = horizonMillis - MARGIN_MILLIS;
        // A manifest is written after its objects, so the manifests are listed first.
        List<Archive.Entry> manifests = cluster.list(cluster.layout().backupFolder());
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
                    .firstUsableFrom(Math.max(windowStartMillis, cluster.horizonMillis()))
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
            Optional<List<RecoveryPoint>> newest =
                    new PointSearch(cluster.archive(), cluster.layout().clusterId()).newest(0);
            if (newest.isEmpty()) {
                defer("not every partition has a recovery point yet");
                return;
            }
            for (RecoveryPoint point : newest.get()) {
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

    private void markWindow() throws IOException {
        // By partition: a snapshot that is the base of every later point that names it.
        Map<Integer, String> marked = new TreeMap<>();
        cluster.logsFrom(horizonMillis - MARGIN_MILLIS, log -> {
            for (Chunk chunk : cluster.log(log.name()).chunks()) {
                if (!chunk.parent().isEmpty()) {
                    requireExisting(chunk.parent(), Chunk.Header.class);
                }
                if (!chunk.snapshot().equals(marked.get(chunk.partition()))) {
                    markSnapshot(chunk.snapshot());
                    for (RecoveryPoint point : RecoveryPoint.of(log.name(), chunk)) {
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
            for (Archive.Entry object : cluster.list(cluster.layout().snapshotFolder(partition))) {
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
        forEachObject(object -> {
            if (!isNeeded(object.name())) {
                if (report.getDeletedObjects() == 0) {
                    recordHorizon();
                }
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
    private void recordHorizon() throws IOException {
        List<Archive.Entry> earlier = cluster.list(cluster.layout().horizonFolder());
        cluster.archive()
                .put(
                        cluster.layout().horizon(horizonMillis),
                        new ObjectFormat.Writer().finish(new Horizon(horizonMillis)));
        for (Archive.Entry marker : earlier) {
            if (ArchiveLayout.millisOf(marker.name()) < horizonMillis - MIN_AGE.toMillis()) {
                cluster.archive().delete(marker.name());
            }
        }
    }

    /** The content of a marker. Readers use only its name. */
    record Horizon(long millis) {}
}
