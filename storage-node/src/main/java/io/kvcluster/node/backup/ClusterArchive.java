package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.util.List;

/** Lists and opens the objects of one cluster. All methods block. */
record ClusterArchive(Archive archive, ArchiveLayout layout) {
    /** Receives log objects in the order of their names. */
    interface LogVisitor {
        /** Returns false to end the scan. */
        boolean visit(Archive.Entry log) throws IOException;
    }

    ClusterArchive(Archive archive, String clusterId) {
        this(archive, new ArchiveLayout(clusterId));
    }

    /** Omits files that are not archive objects. */
    List<Archive.Entry> list(String folder) throws IOException {
        return archive.list(folder, "").stream()
                .filter(entry -> ArchiveLayout.hasTime(entry.name()))
                .toList();
    }

    /** Visits the log objects that were sealed at this time or later, oldest first. */
    void logsFrom(long millis, LogVisitor visitor) throws IOException {
        for (String hour : hours()) {
            if (hour.compareTo(layout.hourFolder(millis)) >= 0) {
                for (Archive.Entry log : list(hour)) {
                    if (ArchiveLayout.millisOf(log.name()) >= millis && !visitor.visit(log)) {
                        return;
                    }
                }
            }
        }
    }

    /** Visits the log objects that were sealed at this time or earlier, newest first. */
    void logsUntil(long millis, LogVisitor visitor) throws IOException {
        for (String hour : hours().reversed()) {
            if (ArchiveLayout.millisOf(hour) <= millis) {
                for (Archive.Entry log : list(hour).reversed()) {
                    if (ArchiveLayout.millisOf(log.name()) <= millis && !visitor.visit(log)) {
                        return;
                    }
                }
            }
        }
    }

    private List<String> hours() throws IOException {
        return archive.folders(layout.logFolder()).stream()
                .filter(ArchiveLayout::hasTime)
                .toList();
    }

    Chunk.Header log(String name) throws IOException {
        return ObjectFormat.open(archive, name, Chunk.Header.class).header();
    }

    Snapshot snapshot(String name) throws IOException {
        return ObjectFormat.open(archive, name, Snapshot.class).header();
    }

    /** Returns the time before which retention may have deleted recovery points; 0 if it has deleted none. */
    long horizonMillis() throws IOException {
        List<Archive.Entry> markers = list(layout.horizonFolder());
        return markers.isEmpty() ? 0 : ArchiveLayout.millisOf(markers.getLast().name());
    }

    /** Returns the manifests of the backups with this name, oldest first. A name can be used again. */
    List<String> manifestsOf(String backup) throws IOException {
        return list(layout.backupFolder()).stream()
                .map(Archive.Entry::name)
                .filter(name -> ArchiveLayout.backupName(name).equals(backup))
                .toList();
    }

    BackupManifest manifest(String name) throws IOException {
        return ObjectFormat.open(archive, name, BackupManifest.class).header();
    }
}
