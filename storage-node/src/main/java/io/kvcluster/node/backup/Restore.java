package io.kvcluster.node.backup;

import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's share of a restore. Its progress is only in memory. Confined to one loop, except for {@link #status}. */
final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * <b>Must</b>: the import starts again if this changes, because acknowledged records may have been lost.
     *
     * @param peerChanges with Periodic durability, the times at which the peers last went down or came up; a power loss changes them
     */
    private record LossMarker(long recoveryEpoch, List<Long> peerChanges) {}

    private final BackupServices services;
    private final Archive archive;
    private final Environment.Worker worker;
    private final Set<Integer> assigned = new TreeSet<>();
    private final Set<Integer> loaded = new TreeSet<>();
    private @Nullable RestorePlan plan;
    private @Nullable PartitionLoader loader;
    private LossMarker marker = new LossMarker(0, List.of());
    private long records;
    private long loadedBytes;
    private volatile @Nullable RestoreStatus status;

    Restore(BackupServices services, Archive archive) {
        this.services = services;
        this.archive = archive;
        this.worker = services.environment().newWorker("restore", 1, 1);
    }

    /** Thread-safe. */
    Optional<RestoreStatus> status() {
        return Optional.ofNullable(status);
    }

    /** Returns the reason if the assignment is refused. */
    Optional<ArchiveProblem> assign(RestorePartitionsRequest request) {
        Ring ring = services.node().rings().get();
        // Must: only the plan that the ring names is imported, and nothing is imported into a cluster that has served
        // clients.
        if (ring == null || !ring.table().getLoading().getPlanSha256().equals(RestorePlan.sha256(request.getPlan()))) {
            return Optional.of(ArchiveProblems.of(
                    ArchiveProblem.Kind.NOT_READY, "the node's ring is not loading this restore plan"));
        }
        if (plan == null) {
            try {
                plan = RestorePlan.decode(request.getPlan());
            } catch (IOException unreadable) {
                return Optional.of(ArchiveProblems.of(unreadable));
            }
            services.loop().schedule(TICK_NANOS, this::tick);
        }
        assigned.clear();
        assigned.addAll(request.getPartitionsList());
        update();
        return Optional.empty();
    }

    private void tick() {
        if (update()) {
            services.loop().schedule(TICK_NANOS, this::tick);
        }
    }

    /** Starts the import that is due, and publishes the status. Returns false once the restore is over. */
    private boolean update() {
        Ring ring = services.node().rings().get();
        if (ring == null || !ring.isLoading()) {
            cancelLoader();
            status = null;
            return false;
        }
        LossMarker now = lossMarker(ring);
        if (!now.equals(marker)) {
            marker = now;
            cancelLoader();
            loaded.clear();
            records = 0;
            loadedBytes = 0;
        }
        List<RestorePlan.Part> missing =
                parts(partition -> assigned.contains(partition) && !loaded.contains(partition));
        if (loader == null && !missing.isEmpty()) {
            LOG.info("Restoring {} partitions of the source cluster", missing.size());
            loader = new PartitionLoader(services, worker, ring, PlanWalk.records(archive, missing), this::onImported);
            loader.start();
        }
        publish(ring);
        return true;
    }

    private LossMarker lossMarker(Ring ring) {
        boolean periodic = ring.defaults().getFsyncIntervalMillis() > 0;
        return new LossMarker(
                ring.recoveryEpoch(),
                periodic
                        ? services.peerReports().get().stream()
                                .map(PeerReport::sinceMillis)
                                .sorted()
                                .toList()
                        : List.of());
    }

    private List<RestorePlan.Part> parts(IntPredicate wanted) {
        return Objects.requireNonNull(plan).parts().stream()
                .filter(part -> wanted.test(part.point().partition()))
                .toList();
    }

    private void cancelLoader() {
        if (loader != null) {
            loader.cancel();
            loader = null;
        }
    }

    private void onImported(PartitionLoader.Batch batch) {
        records += batch.records();
        loadedBytes += batch.archiveBytes();
        loaded.addAll(batch.completedPartitions());
        if (batch.isLast()) {
            LOG.info("Restored {} records of {} partitions", records, loaded.size());
            loader = null;
        }
        update();
    }

    private void publish(Ring ring) {
        long total = parts(partition -> assigned.contains(partition) || loaded.contains(partition)).stream()
                .mapToLong(RestorePlan.Part::bytes)
                .sum();
        RestoreStatus.Builder next = RestoreStatus.newBuilder()
                .setPlanSha256(ring.table().getLoading().getPlanSha256())
                .addAllAssigned(assigned)
                .addAllLoaded(loaded)
                .setRecords(records)
                .setLoadedBytes(Math.min(loadedBytes, total))
                .setTotalBytes(total)
                .setRecoveryEpoch(marker.recoveryEpoch());
        Optional.ofNullable(loader).flatMap(PartitionLoader::problem).ifPresent(next::setProblem);
        status = next.build();
    }
}
