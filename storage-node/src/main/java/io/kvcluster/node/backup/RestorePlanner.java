package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveDeniedException;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Finds the source cluster of a restore in an archive, and builds the plan. All methods block. */
public final class RestorePlanner {
    private static final int MAX_LISTED = 10;

    /** A shorter lag of a link is normal. */
    private static final long NOTABLE_LAG_MILLIS = 10_000;

    private final Archive archive;
    private final PlanRestoreRequest request;

    public RestorePlanner(Archive archive, PlanRestoreRequest request) {
        this.archive = archive;
        this.request = request;
    }

    public PlannedRestore plan(long nowMillis) throws IOException {
        List<ArchivedCluster> all = readableClusters();
        ArchivedCluster source = findCluster(all);
        List<String> warnings = source.namesakes(all, request.getClusterId().isEmpty());
        try {
            return plan(source.folder(), warnings, nowMillis).toBuilder()
                    .setNamespace(source.descriptor()
                            .map(ClusterDescriptor::namespace)
                            .orElse(""))
                    .build();
        } catch (PlanRefusedException refused) {
            warnings.addFirst(String.valueOf(refused.getMessage()));
            throw new PlanRefusedException(refused.kind(), String.join("; ", warnings));
        }
    }

    private PlannedRestore plan(ClusterArchive cluster, List<String> warnings, long nowMillis) throws IOException {
        String clusterId = cluster.layout().clusterId();
        PointSearch search = new PointSearch(archive, clusterId);
        if (request.getAllowPartialTransactions()) {
            search.allowingPartialTransactions();
        }
        List<RecoveryPoint> points = switch (request.getPointCase()) {
            case BACKUP ->
                pointsOfBackup(
                        cluster,
                        request.getBackup(),
                        ". If the backup belongs to an earlier cluster of this name, set clusterId to that cluster's ID");
            case TIME_MILLIS -> search.at(request.getTimeMillis(), nowMillis);
            case POINT_NOT_SET ->
                search.newest(0)
                        .orElseThrow(
                                () -> new PlanRefusedException(
                                        ArchiveProblem.Kind.NO_RECOVERY_POINT,
                                        "cluster " + clusterId
                                                + " has not archived all its partitions as of one time; wait until its condition Recoverable is True"));
        };
        RestorePlan plan = RestorePlan.of(archive, clusterId, points);
        warnings.addAll(LossBackups.describe(cluster, plan.newestPoint().beginMillis()));
        if (!plan.isExact()) {
            warnings.add("the recovery point is no cut: it can lack any write from "
                    + Instant.ofEpochMilli(plan.completeUntilMillis()) + " to "
                    + Instant.ofEpochMilli(plan.newestPoint().endMillis()) + ", and have a later one");
        } else if (request.hasTimeMillis()
                && request.getTimeMillis() - plan.newestPoint().endMillis() >= 1_000) {
            warnings.add("the archive has no recovery point at " + Instant.ofEpochMilli(request.getTimeMillis())
                    + ", so this is the state at "
                    + Instant.ofEpochMilli(plan.newestPoint().endMillis()));
        }
        if (points.stream().anyMatch(point -> point.linkLagMillis() > NOTABLE_LAG_MILLIS)) {
            warnings.add("the source lacked the writes of its linked cluster since "
                    + Instant.ofEpochMilli(plan.completeUntilMillis()));
        }
        if (request.getPointCase() == PlanRestoreRequest.PointCase.POINT_NOT_SET) {
            long partialMillis = search.allowingPartialTransactions()
                    .newest(0)
                    .map(PointSearch::latestEnd)
                    .orElse(0L);
            if (partialMillis - PointSearch.latestEnd(points)
                    > cluster.log(plan.newestPoint().logObject()).rpoMillis()) {
                warnings.add(
                        "some partitions were archived until " + Instant.ofEpochMilli(partialMillis)
                                + "; to restore that data, which can have a part of a transaction, set allowPartialTransactions");
            }
        }
        String text = plan.encode();
        return PlannedRestore.newBuilder()
                .setPlan(text)
                .setWarning(String.join("; ", warnings))
                .setClientAuthRequired(
                        cluster.log(plan.newestPoint().logObject()).clientAuthRequired()
                                || lastRequiredClientAuth(cluster))
                .setPlanSha256(RestorePlan.sha256(text))
                .setClusterId(clusterId)
                .setPartitions(plan.parts().size())
                .setConflictResolution(plan.conflictResolution())
                .setResolver(plan.resolver())
                .setCompleteUntilMillis(plan.completeUntilMillis())
                .build();
    }

    /** <b>Must</b>: protecting a cluster also protects the data that it archived earlier. */
    private static boolean lastRequiredClientAuth(ClusterArchive cluster) throws IOException {
        List<Chunk.Header> newest = new ArrayList<>();
        cluster.logsUntil(Long.MAX_VALUE, log -> {
            try {
                return !newest.add(cluster.log(log.name()));
            } catch (DamagedArchiveException _) {
                return true;
            }
        });
        return newest.stream().anyMatch(Chunk.Header::clientAuthRequired);
    }

    /** A restore by ID needs no access to the other clusters' folders. */
    private List<ArchivedCluster> readableClusters() throws IOException {
        try {
            return ArchivedCluster.all(archive);
        } catch (ArchiveDeniedException denied) {
            if (!archive.folders("").contains(request.getClusterId())) {
                throw denied;
            }
            return List.of(ArchivedCluster.of(archive, request.getClusterId()));
        }
    }

    /** @param advice ends the error if there is no such backup */
    static List<RecoveryPoint> pointsOfBackup(ClusterArchive cluster, String backup, String advice) throws IOException {
        List<String> manifests = cluster.manifestsOf(backup);
        if (manifests.isEmpty()) {
            List<String> names = cluster.list(cluster.layout().backupFolder()).reversed().stream()
                    .map(entry -> ArchiveLayout.backupName(entry.name()))
                    .toList();
            throw notFound("cluster " + cluster.layout().clusterId() + " has no completed backup '"
                    + backup + "' in the archive; "
                    + (names.isEmpty()
                            ? "it has no named backups, so choose a time instead"
                            : "use one of " + listed(names))
                    + advice);
        }
        return cluster.manifest(manifests.getLast()).plan().parts().stream()
                .map(RestorePlan.Part::point)
                .toList();
    }

    /** <b>Must</b>: a name that several clusters have had is ambiguous, unless only one of them has the requested backup. */
    private ArchivedCluster findCluster(List<ArchivedCluster> all) throws IOException {
        List<ArchivedCluster> matches = all.stream()
                .filter(each -> request.getClusterId().isEmpty()
                        ? each.descriptor()
                                .filter(known -> known.name().equals(request.getCluster()))
                                .isPresent()
                        : each.id().equals(request.getClusterId()))
                .toList();
        List<ArchivedCluster> withBackup = new ArrayList<>();
        for (ArchivedCluster each : matches) {
            if (request.hasBackup()
                    && !each.folder().manifestsOf(request.getBackup()).isEmpty()) {
                withBackup.add(each);
            }
        }
        List<ArchivedCluster> candidates = withBackup.isEmpty() ? matches : withBackup;
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        if (!candidates.isEmpty()) {
            throw notFound("the archive has several clusters named '" + request.getCluster()
                    + "'; set clusterId to one of " + described(matches));
        }
        throw notFound("the archive has no cluster "
                + (request.getClusterId().isEmpty()
                        ? "named '" + request.getCluster()
                        : "with the ID '" + request.getClusterId())
                + "'; "
                + (all.isEmpty()
                        ? "it is empty, so check the bucket and the prefix, or the volume"
                        : "it has " + described(all)));
    }

    private static String described(List<ArchivedCluster> clusters) throws IOException {
        List<String> texts = new ArrayList<>();
        for (ArchivedCluster each : clusters) {
            texts.add(texts.size() < MAX_LISTED ? each.describe() : each.id());
        }
        return listed(texts);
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
