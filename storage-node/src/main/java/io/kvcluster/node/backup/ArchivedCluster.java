package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A folder of an archive. All methods block.
 *
 * @param descriptor empty if it is missing or damaged
 */
record ArchivedCluster(ClusterArchive folder, Optional<ClusterDescriptor> descriptor) {
    private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final int MAX_NAMESAKES = 10;

    static List<ArchivedCluster> all(Archive archive) throws IOException {
        List<ArchivedCluster> all = new ArrayList<>();
        for (String id : archive.folders("")) {
            if (CLUSTER_ID.matcher(id).matches()) {
                all.add(of(archive, id));
            }
        }
        return all;
    }

    static ArchivedCluster of(Archive archive, String id) throws IOException {
        ClusterArchive folder = new ClusterArchive(archive, id);
        try {
            return new ArchivedCluster(folder, Optional.of(ClusterDescriptor.read(folder)));
        } catch (DamagedArchiveException _) {
            return new ArchivedCluster(folder, Optional.empty());
        }
    }

    String id() {
        return folder.layout().clusterId();
    }

    /** Describes the other clusters that have this namespace and name, or may have. kv restore relies on the first words. */
    List<String> namesakes(List<ArchivedCluster> all, boolean includeUnnamed) throws IOException {
        List<String> namesakes = new ArrayList<>();
        for (ArchivedCluster other : all) {
            if (!other.id().equals(id())
                    && namesakes.size() < MAX_NAMESAKES
                    && (other.descriptor.isEmpty() ? includeUnnamed : other.descriptor.equals(descriptor))) {
                namesakes.add("the archive also has cluster " + other.describe()
                        + "; to restore it, use kv restore --cluster-id " + other.id() + " --name NEW");
            }
        }
        return namesakes;
    }

    String describe() throws IOException {
        List<Archive.Entry> ends = new ArrayList<>();
        folder.logsFrom(folder.horizonMillis(), log -> !ends.add(log));
        folder.logsUntil(Long.MAX_VALUE, log -> !ends.add(log));
        return id() + " ("
                + descriptor
                        .map(known -> known.namespace() + "/" + known.name())
                        .orElse("its object " + folder.layout().descriptor() + " is unreadable")
                + ", "
                + (ends.isEmpty()
                        ? "no recovery points"
                        : "archived from " + time(ends.getFirst()) + " until " + time(ends.getLast()))
                + ")";
    }

    private static Instant time(Archive.Entry log) {
        return Instant.ofEpochMilli(ArchiveLayout.millisOf(log.name())).truncatedTo(ChronoUnit.SECONDS);
    }
}
