package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the source cluster of a restore in an archive, and builds the plan. All methods block. */
public final class RestorePlanner {
    private static final int MAX_LISTED = 10;
    private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final Archive archive;
    private final PlanRestoreRequest request;

    public RestorePlanner(Archive archive, PlanRestoreRequest request) {
        this.archive = archive;
        this.request = request;
    }

    public PlannedRestore plan(long nowMillis) throws IOException {
        String clusterId = findCluster();
        PointSearch search = new PointSearch(archive, clusterId);
        List<RecoveryPoint> points = switch (request.getPointCase()) {
            case BACKUP -> pointsOfBackup(new ClusterArchive(archive, clusterId));
            case TIME_MILLIS -> search.at(request.getTimeMillis(), nowMillis);
            case POINT_NOT_SET ->
                search.newest(0)
                        .orElseThrow(
                                () -> new PlanRefusedException(
                                        ArchiveProblem.Kind.NO_RECOVERY_POINT,
                                        "cluster " + clusterId
                                                + " has not archived all its partitions; wait until its condition Recoverable is True"));
        };
        RestorePlan plan = RestorePlan.of(archive, clusterId, points);
        String text = plan.encode();
        return PlannedRestore.newBuilder()
                .setPlan(text)
                .setPlanSha256(RestorePlan.sha256(text))
                .setClusterId(clusterId)
                .setPartitions(plan.parts().size())
                .setConflictResolution(plan.conflictResolution())
                .setResolver(plan.resolver())
                .setCompleteUntilMillis(plan.completeUntilMillis())
                .build();
    }

    private List<RecoveryPoint> pointsOfBackup(ClusterArchive cluster) throws IOException {
        List<String> manifests = cluster.manifestsOf(request.getBackup());
        if (manifests.isEmpty()) {
            List<String> names = cluster.list(cluster.layout().backupFolder()).reversed().stream()
                    .map(entry -> ArchiveLayout.backupName(entry.name()))
                    .toList();
            throw notFound("cluster " + cluster.layout().clusterId() + " has no completed backup '"
                    + request.getBackup() + "' in the archive; "
                    + (names.isEmpty()
                            ? "it has no backups, so restore to a time or to the latest point"
                            : "use one of " + listed(names))
                    + ". If the backup belongs to an earlier cluster of this name, set clusterId to that cluster's ID");
        }
        return cluster.manifest(manifests.getLast()).plan().parts().stream()
                .map(RestorePlan.Part::point)
                .toList();
    }

    /** <b>Must</b>: a name that several clusters have had is ambiguous, unless only one of them has the requested backup. */
    private String findCluster() throws IOException {
        List<String> all = archive.folders("").stream()
                .filter(CLUSTER_ID.asMatchPredicate())
                .toList();
        if (all.contains(request.getClusterId())) {
            return request.getClusterId();
        }
        List<String> matches = new ArrayList<>();
        List<String> withBackup = new ArrayList<>();
        List<String> described = new ArrayList<>();
        List<String> describedMatches = new ArrayList<>();
        for (String id : all) {
            ClusterArchive cluster = new ClusterArchive(archive, id);
            ClusterDescriptor descriptor = descriptor(cluster);
            String text =
                    id + " (" + descriptor.namespace() + "/" + descriptor.name() + ", " + lastArchived(cluster) + ")";
            described.add(text);
            if (request.getClusterId().isEmpty() && descriptor.name().equals(request.getCluster())) {
                matches.add(id);
                describedMatches.add(text);
                if (request.hasBackup()
                        && !cluster.manifestsOf(request.getBackup()).isEmpty()) {
                    withBackup.add(id);
                }
            }
        }
        List<String> candidates = withBackup.isEmpty() ? matches : withBackup;
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        if (!candidates.isEmpty()) {
            throw notFound("the archive has several clusters named '" + request.getCluster()
                    + "'; set clusterId to one of " + listed(describedMatches));
        }
        throw notFound("the archive has no cluster "
                + (request.getClusterId().isEmpty()
                        ? "named '" + request.getCluster()
                        : "with the ID '" + request.getClusterId())
                + "'; "
                + (all.isEmpty()
                        ? "it is empty, so check the bucket and the prefix, or the volume"
                        : "it has " + listed(described)));
    }

    /** A cluster whose name is unreadable may be the requested one, so the damage cannot be ignored. */
    private static ClusterDescriptor descriptor(ClusterArchive cluster) throws IOException {
        try {
            return ClusterDescriptor.read(cluster);
        } catch (DamagedArchiveException damaged) {
            throw new PlanRefusedException(
                    ArchiveProblem.Kind.NOT_FOUND,
                    damaged.getMessage()
                            + ", so clusters cannot be found by name; set clusterId to the name of the source's folder in the archive");
        }
    }

    private static String lastArchived(ClusterArchive cluster) throws IOException {
        List<Archive.Entry> last = new ArrayList<>();
        cluster.logsUntil(Long.MAX_VALUE, log -> !last.add(log));
        return last.isEmpty()
                ? "no recovery points"
                : "archived until "
                        + Instant.ofEpochMilli(
                                        ArchiveLayout.millisOf(last.getFirst().name()))
                                .truncatedTo(ChronoUnit.SECONDS);
    }

    private static String listed(List<String> items) {
        return items.size() <= MAX_LISTED
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
    }

    private static PlanRefusedException notFound(String message) {
        return new PlanRefusedException(ArchiveProblem.Kind.NOT_FOUND, message);
    }
}
