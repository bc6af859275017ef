package io.kvcluster.node.backup;

import io.kvcluster.node.seams.ArchiveDeniedException;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks once per recovery point objective that the archive still has what this node's chains need. Confined to the archiver's loop. */
final class ArchiveCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveCheck.class);
    private static final int SNAPSHOTS_PER_CHECK = 4;

    /** How often the other clusters and the kept backups are listed. */
    private static final int CHECKS_PER_LISTING = 120;

    private final ArchiverContext context;
    private final Runnable onDamage;
    private List<String> namesakes = List.of();
    private List<String> losses = List.of();

    /** A log object that existed at the previous check. */
    private String knownLog = "";

    private long checks;
    private long dueNanos;
    private boolean running;

    ArchiveCheck(ArchiverContext context, Runnable onDamage) {
        this.context = context;
        this.onDamage = onDamage;
        this.dueNanos = context.node().clock().nanos();
    }

    /** Starts over at the next tick. Call after the queue was cleared. */
    void reset() {
        running = false;
        knownLog = "";
        checks = 0;
        dueNanos = context.node().clock().nanos();
    }

    void addTo(ArchiveStatus.Builder status) {
        status.addAllNamesakes(namesakes).addAllLosses(losses);
    }

    /** The request runs after the uploads of the objects that it reads. */
    void tick(Ring ring, List<Chain> chains, Supplier<String> lastLog) {
        if (running || context.node().clock().nanos() - dueNanos < 0) {
            return;
        }
        running = true;
        dueNanos = context.node().clock().nanos() + context.settings().rpo().toNanos();
        long number = checks++;
        String log = chains.isEmpty() ? "" : knownLog;
        List<String> snapshots = IntStream.range(0, Math.min(SNAPSHOTS_PER_CHECK, chains.size()))
                .mapToObj(i -> chains.get(Math.floorMod(number * SNAPSHOTS_PER_CHECK + i, chains.size()))
                        .snapshotName())
                .toList();

        context.queue().add(archive -> {
            ClusterArchive cluster = new ClusterArchive(archive, ring.clusterId());
            descriptor(ring).writeIfMissing(cluster);
            return !isIntact(cluster, log, snapshots)
                    ? onDamage
                    : () -> {
                        running = false;
                        knownLog = lastLog.get();
                    };
        });
        if (number % CHECKS_PER_LISTING == 0) {
            requestListing(ring);
        }
    }

    void requestListing(Ring ring) {
        context.queue()
                .add(archive -> list(new ArchivedCluster(
                        new ClusterArchive(archive, ring.clusterId()), Optional.of(descriptor(ring)))));
    }

    private ClusterDescriptor descriptor(Ring ring) {
        return new ClusterDescriptor(context.target().namespace(), ring.cluster());
    }

    private boolean isIntact(ClusterArchive cluster, String log, List<String> snapshots) throws IOException {
        try {
            if (!log.isEmpty()) {
                cluster.log(log);
            }
            for (String snapshot : snapshots) {
                if (cluster.snapshot(snapshot).parts() > 0) {
                    ObjectFormat.open(cluster.archive(), ArchiveLayout.part(snapshot, 0), Section.class, 256);
                }
            }
            return true;
        } catch (DamagedArchiveException damaged) {
            LOG.error("Starting new chains, because {}", damaged.getMessage());
            context.feeds().loop().post(() -> context.target().events().archiveFailed(damaged));
            return false;
        }
    }

    private Runnable list(ArchivedCluster own) throws IOException {
        List<String> kept = LossBackups.describe(own.folder(), Long.MAX_VALUE);
        List<String> others = new ArrayList<>();
        try {
            others.addAll(own.namesakes(ArchivedCluster.all(own.folder().archive()), false));
        } catch (ArchiveDeniedException denied) {
            LOG.info("Cannot search the archive for other clusters of this name: {}", denied.getMessage());
        }
        return () -> {
            losses = kept;
            namesakes = others;
        };
    }
}
