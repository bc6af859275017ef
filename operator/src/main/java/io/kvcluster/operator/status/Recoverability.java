package io.kvcluster.operator.status;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the Recoverable condition. It contains no lag, so a cluster that keeps up causes no status updates. */
final class Recoverability {
    static final String TYPE = "Recoverable";
    static final String SNAPSHOT_PENDING = "SnapshotPending";

    private final Observation observation;
    private final Backup backup;
    private final Conditions conditions;

    Recoverability(Observation observation, Backup backup, Conditions conditions) {
        this.observation = observation;
        this.backup = backup;
        this.conditions = conditions;
    }

    /** Returns status.backupState. */
    static String state(List<Condition> conditions) {
        return conditions.stream()
                .filter(condition -> TYPE.equals(condition.getType()))
                .findFirst()
                .map(condition -> switch (condition.getReason()) {
                    case "RpoMet" -> "Current";
                    case SNAPSHOT_PENDING, ClusterStart.REASON -> "Starting";
                    case "Stopped" -> "Stopped";
                    case "ArchiveDenied", "ArchiveUnreachable" -> "Failing";
                    default -> "Behind";
                })
                .orElse("Off");
    }

    /** @param starting whether the cluster is unavailable because its members start */
    Condition condition(List<MemberStatus> members, boolean starting) {
        Condition found = condition(members);
        boolean resumes = conditions
                        .previous(TYPE)
                        .filter(old -> Set.of("Stopped", ClusterStart.REASON).contains(old.getReason()))
                        .isPresent()
                && archiversChangedRecently(members);
        return found.getReason().equals("RpoExceeded") && (starting || resumes)
                ? conditions.make(
                        TYPE,
                        false,
                        ClusterStart.REASON,
                        "the members are starting, and archiving resumes once they serve; the existing recovery points are kept")
                : found;
    }

    private Condition condition(List<MemberStatus> members) {
        if (observation.spec().stopped()) {
            return conditions.make(
                    TYPE,
                    false,
                    "Stopped",
                    "spec.stopped is true, so nothing is archived; existing recovery points can still be restored");
        }
        Optional<Wait> volume = new Archives(observation).backupVolumeProblem();
        if (volume.isPresent()) {
            return unmet(
                    "ArchiveUnreachable", volume.get().message(), volume.get().remedy());
        }
        return observation
                .ring()
                .filter(ring -> !ring.isLoading())
                .map(ring -> fromReports(ring, members))
                .orElseGet(() -> unmet(
                        SNAPSHOT_PENDING,
                        "archiving starts when the cluster serves requests",
                        "wait for the Available condition"));
    }

    private Condition fromReports(Ring ring, List<MemberStatus> members) {
        Map<String, ArchiveStatus> reports = new Archives(observation).reports();
        if (reports.values().stream().anyMatch(report -> report.getRolledBackEpoch() != 0)) {
            return unmet(
                    SNAPSHOT_PENDING,
                    "a volume was rolled back, so the archive has writes that the cluster may lack",
                    "start the members, so that the operator can record the loss; if only one volume was rolled back, delete its PVC and pod");
        }
        Set<Integer> lacking =
                IntStream.range(0, ring.partitions()).boxed().collect(Collectors.toCollection(HashSet::new));
        reports.values().forEach(report -> report.getCurrentList().forEach(lacking::remove));
        if (lacking.isEmpty()) {
            return hasCommonCut(reports)
                    ? met()
                    : unmet(
                            "RpoExceeded",
                            "the partitions have no common recovery point within spec.backup.rpo, " + backup.rpo()
                                    + ", which a restore of whole transactions needs",
                            "restore any unavailable members, and check the throughput of the archive; or increase spec.backup.rpo");
        }
        Optional<Condition> inaccessible = problem(reports, ArchiveProblem.Kind.DENIED)
                .or(() -> problem(reports, ArchiveProblem.Kind.UNREACHABLE));
        if (inaccessible.isPresent()) {
            return inaccessible.get();
        }
        if (reports.values().stream().anyMatch(report -> report.getClockAheadMillis() != 0)) {
            return unmet(
                    "ClockSetBack",
                    "the cluster's timestamps are ahead of the members' clocks, so no new recovery point or backup can be named until the clocks catch up",
                    "wait for as long as the clocks were set back, which kvstore_hlc_ahead_seconds shows; kv export --live copies the current data meanwhile");
        }
        Optional<Condition> before = conditions.previous(TYPE);
        if (before.filter(Conditions::isTrue).isPresent()
                && onlyReportsAreMissing(reports, lacking)
                && archiversChangedRecently(members)) {
            return met();
        }
        String count = lacking.size() + " of " + ring.partitions() + " partitions";
        String detail = reports.entrySet().stream()
                .filter(entry -> entry.getValue().hasProblem())
                .findFirst()
                .map(entry -> "; " + entry.getKey() + " reports: "
                        + entry.getValue().getProblem().getMessage())
                .orElse("");
        if (reports.values().stream().anyMatch(ArchiveStatus::getWaitsForLink)) {
            return unmet(
                    "LinkBehind",
                    count + " lack recent writes of the linked cluster, and so do their recovery points",
                    "see the Linked condition; until the link recovers, only the other cluster and its archive can have those writes");
        }
        boolean starting =
                before.filter(old -> !SNAPSHOT_PENDING.equals(old.getReason())).isEmpty();
        Optional<Member> idle = ring.members().stream()
                .filter(member -> observation.isServing(member) && !reports.containsKey(member.getName()))
                .findFirst();
        if (idle.isPresent()) {
            return unmet(
                    SNAPSHOT_PENDING,
                    count + " have no recovery point, and " + idle.get().getName() + " does not archive yet",
                    "wait for the rolling restart");
        }
        if (anyIn(reports, ArchiveStatus::getSnapshotPendingList, lacking)
                || (starting && !anyIn(reports, ArchiveStatus::getBehindList, lacking))) {
            return unmet(
                    SNAPSHOT_PENDING,
                    count + (hasWindow() ? " have no new recovery point yet" : " have no recovery point yet") + detail,
                    "wait for their snapshots; if the cluster has much data, increase spec.backup.bytesPerSecond");
        }
        return unmet(
                "RpoExceeded",
                count + " have no recovery point within spec.backup.rpo, " + backup.rpo()
                        + firstBehind(reports, lacking) + detail,
                "restore any unavailable members, free any full disks, and check the throughput of the archive; or increase spec.backup.rpo");
    }

    private boolean hasWindow() {
        return Optional.ofNullable(observation.cluster().getStatus())
                .map(KvClusterStatus::backup)
                .map(BackupStatus::latestRecoveryTime)
                .isPresent();
    }

    /** One partition holds back the restore of all. */
    private static String firstBehind(Map<String, ArchiveStatus> reports, Set<Integer> lacking) {
        int partition = Collections.min(lacking);
        return "; the first is partition " + partition + ", which "
                + reports.entrySet().stream()
                        .filter(entry -> entry.getValue().getBehindList().contains(partition))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .findFirst()
                        .orElse("no member")
                + " archives";
    }

    /** Nothing is known about the later half of the objective, because its cuts may not be uploaded yet. */
    private boolean hasCommonCut(Map<String, ArchiveStatus> reports) {
        RangeSet<Long> gaps = TreeRangeSet.create();
        reports.values().stream()
                .flatMap(report -> report.getGapsList().stream())
                .filter(gap -> gap.getAfterMillis() < gap.getBeforeMillis())
                .forEach(gap -> gaps.add(Range.open(gap.getAfterMillis(), gap.getBeforeMillis())));
        long now = observation.now().toEpochMilli();
        long rpo = Durations.parse(backup.rpo()).orElseThrow().toMillis();
        return !gaps.encloses(Range.closed(now - rpo, now - rpo / 2));
    }

    /** <b>Must</b>: there is no grace for another archive or for a known gap, and the restarts of an unavailable cluster do not extend it. */
    private boolean onlyReportsAreMissing(Map<String, ArchiveStatus> reports, Set<Integer> lacking) {
        Instant earliest = observation.now().minus(Durations.parse(backup.rpo()).orElseThrow());
        return !anyIn(reports, ArchiveStatus::getSnapshotPendingList, lacking)
                && !anyIn(reports, ArchiveStatus::getBehindList, lacking)
                && observation.pods().values().stream()
                        .allMatch(pod ->
                                new Archives(observation).areCurrentIn(pod.pod().getMetadata()))
                && conditions
                        .previous("Available")
                        .filter(available -> !Conditions.isTrue(available)
                                && Instant.parse(available.getLastTransitionTime())
                                        .isBefore(earliest))
                        .isEmpty();
    }

    private static boolean anyIn(
            Map<String, ArchiveStatus> reports, Function<ArchiveStatus, List<Integer>> list, Set<Integer> partitions) {
        return reports.values().stream()
                .flatMap(report -> list.apply(report).stream())
                .anyMatch(partitions::contains);
    }

    private Optional<Condition> problem(Map<String, ArchiveStatus> reports, ArchiveProblem.Kind kind) {
        boolean denied = kind == ArchiveProblem.Kind.DENIED;
        return reports.entrySet().stream()
                .filter(entry -> entry.getValue().getProblem().getKind() == kind)
                .findFirst()
                .map(entry -> unmet(
                        denied ? "ArchiveDenied" : "ArchiveUnreachable",
                        entry.getKey() + " cannot use the archive: "
                                + entry.getValue().getProblem().getMessage(),
                        Archives.accessRemedy("spec.backup", backup, denied)));
    }

    /**
     * When a member stops or starts, or a partition moves, no node reports the partition until its next archiver has
     * found the chain. The last recovery point stays within the objective for about that long.
     */
    private boolean archiversChangedRecently(List<MemberStatus> members) {
        Instant earliest = observation.now().minus(Durations.parse(backup.rpo()).orElseThrow());
        return Stream.concat(
                        members.stream()
                                .flatMap(member -> Stream.ofNullable(member.since()))
                                .map(Instant::parse),
                        observation.pods().values().stream()
                                .flatMap(pod -> pod.state().stream())
                                .map(WatchState::steadySince))
                .anyMatch(earliest::isBefore);
    }

    private Condition met() {
        return conditions.make(
                TYPE, true, "RpoMet", "every partition has a recovery point within spec.backup.rpo, " + backup.rpo());
    }

    private Condition unmet(String reason, String cause, String remedy) {
        return conditions.make(TYPE, false, reason, cause + ". Remedy: " + remedy);
    }
}
