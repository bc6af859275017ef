package io.kvcluster.node.backup;

import com.google.common.hash.Hashing;
import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The named backups that keep a cluster's last state from before a loss of data. They never expire. All methods block. */
final class LossBackups {
    private static final Logger LOG = LoggerFactory.getLogger(LossBackups.class);
    private static final String PREFIX = "before-recovery-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]+");
    private static final int MAX_DESCRIBED = 5;

    private LossBackups() {}

    /** Keeps the last intact recovery point of an earlier history. Several nodes may do this at once. Equal manifests get the same name. */
    static void keep(ClusterArchive cluster, long recoveryEpoch) throws IOException {
        String name = PREFIX + recoveryEpoch;
        if (!cluster.manifestsOf(name).isEmpty()) {
            return;
        }
        PointSearch search = new PointSearch(cluster, chunk -> chunk.recoveryEpoch() < recoveryEpoch);
        long horizon = cluster.horizonMillis();
        long until = Long.MAX_VALUE;
        do {
            try {
                Optional<List<RecoveryPoint>> points = search.newest(0, until);
                if (points.isEmpty()) {
                    break;
                }
                until = PointSearch.latestEnd(points.get());
                write(
                        cluster,
                        name,
                        RestorePlan.of(cluster.archive(), cluster.layout().clusterId(), points.get()));
                LOG.warn("The cluster has lost data; backup {} keeps its last archived state", name);
                return;
            } catch (DamagedArchiveException damaged) {
                LOG.error("Searching for an earlier state for backup {}, because {}", name, damaged.getMessage());
                until = Math.min(until, ArchiveLayout.millisOf(damaged.object())) - 1;
            }
        } while (until >= horizon);
        LOG.error("The cluster has lost data, and the archive has no complete recovery point from before the loss");
    }

    private static void write(ClusterArchive cluster, String name, RestorePlan plan) throws IOException {
        List<Archive.Entry> objects = new ArrayList<>();
        PlanWalk.headers(cluster.archive(), plan.parts()).finish(new PlanWalk.Visitor() {
            @Override
            public void onObject(String object, long bytes) {
                objects.add(new Archive.Entry(object, bytes));
            }
        });
        byte[] manifest = new ObjectFormat.Writer().finish(new BackupManifest(0, plan, 0, 0, objects));
        cluster.archive()
                .put(
                        cluster.layout()
                                .backup(
                                        name,
                                        plan.newestPoint().endMillis(),
                                        Hashing.sha256().hashBytes(manifest).asLong()),
                        manifest);
    }

    /** Describes the latest losses before the given time. */
    static List<String> describe(ClusterArchive cluster, long beforeMillis) throws IOException {
        Set<String> seen = new HashSet<>();
        List<String> losses = new ArrayList<>();
        for (Archive.Entry manifest :
                cluster.list(cluster.layout().backupFolder()).reversed()) {
            String name = ArchiveLayout.backupName(manifest.name());
            long millis = ArchiveLayout.millisOf(manifest.name());
            if (NAME.matcher(name).matches()
                    && seen.add(name)
                    && millis < beforeMillis
                    && losses.size() < MAX_DESCRIBED) {
                losses.add("the cluster lost data in a forced recovery or a rollback of its volumes after "
                        + Instant.ofEpochMilli(millis) + "; backup " + name + " has its state at that time");
            }
        }
        return losses;
    }
}
