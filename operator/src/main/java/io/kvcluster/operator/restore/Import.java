package io.kvcluster.operator.restore;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The import of a plan into a loading ring, according to the members' reports. */
public final class Import {
    /** The source partitions that a node should import. */
    public record Assignment(NodeTarget node, List<Integer> partitions) {
        public Assignment {
            partitions = List.copyOf(partitions);
        }
    }

    private final Observation observation;
    private final Ring ring;
    private final int partitions;
    private final Map<Member, RestoreStatus> reports = new LinkedHashMap<>();
    private final Set<Integer> loaded = new HashSet<>();

    public Import(Observation observation, Ring ring, StoredPlan plan) {
        this.observation = observation;
        this.ring = ring;
        this.partitions = plan.planned().getPartitions();
        for (Member member : ring.members()) {
            observation
                    .report(member)
                    .flatMap(NodeReport::restore)
                    .filter(this::counts)
                    .ifPresent(report -> reports.put(member, report));
        }
        reports.values().forEach(report -> loaded.addAll(report.getLoadedList()));
    }

    /** <b>Must</b>: work from before a forced recovery does not count, because its records may have been lost. */
    private boolean counts(RestoreStatus report) {
        return report.getPlanSha256().equals(ring.table().getLoading().getPlanSha256())
                && report.getRecoveryEpoch() == ring.recoveryEpoch();
    }

    /**
     * Returns whether the ring may clear {@code loading}. <b>Must</b>: every member still has its store, because one
     * that was lost after the import may have held the only replica.
     */
    public boolean isComplete() {
        return loadedPartitions() == partitions && absentMembers().isEmpty();
    }

    /** Returns the names of the members that are not serving. */
    public List<String> absentMembers() {
        return ring.members().stream()
                .filter(member -> !observation.isServing(member))
                .map(Member::getName)
                .toList();
    }

    public int loadedPartitions() {
        return (int) IntStream.range(0, partitions).filter(loaded::contains).count();
    }

    /** Returns the estimated progress. It reaches 100 only when the ring no longer loads. */
    public int percent() {
        double byBytes = reports.values().stream()
                .filter(report -> report.getTotalBytes() > 0)
                .mapToDouble(
                        report -> (double) report.getAssignedCount() * report.getLoadedBytes() / report.getTotalBytes())
                .sum();
        return (int) Math.min(99, 100 * Math.max(byBytes, loadedPartitions()) / partitions);
    }

    /** Returns the problems that members report, by member name. */
    public Map<String, ArchiveProblem> problems() {
        Map<String, ArchiveProblem> problems = new TreeMap<>();
        reports.forEach((member, report) -> {
            if (report.hasProblem()) {
                problems.put(member.getName(), report.getProblem());
            }
        });
        return problems;
    }

    /**
     * Returns the assignments that differ from those reported. A member that is down keeps its share until it returns
     * or is replaced: an import needs all replicas, so the others could not finish that share either.
     */
    public List<Assignment> assignments() {
        List<Member> importers = ring.members().stream()
                .filter(member -> member.getState() == MemberState.NORMAL || member.getState() == MemberState.JOINING)
                .toList();
        List<Assignment> assignments = new ArrayList<>();
        for (int i = 0; i < importers.size(); i++) {
            Member member = importers.get(i);
            RestoreStatus report = reports.getOrDefault(member, RestoreStatus.getDefaultInstance());
            List<Integer> share = IntStream.iterate(i, p -> p < partitions, p -> p + importers.size())
                    .filter(p -> !loaded.contains(p) || report.getLoadedList().contains(p))
                    .boxed()
                    .toList();
            if (!remaining(share).equals(remaining(report.getAssignedList()))) {
                target(member).ifPresent(node -> assignments.add(new Assignment(node, share)));
            }
        }
        return assignments;
    }

    private List<Integer> remaining(List<Integer> share) {
        return share.stream().filter(partition -> !loaded.contains(partition)).toList();
    }

    /** Returns the member's node if it has the current ring and the current location of the archive. */
    private Optional<NodeTarget> target(Member member) {
        return observation
                .pod(member.getName())
                .filter(pod -> observation.isServing(member)
                        && pod.ringEpoch() >= ring.epoch()
                        && new Archives(observation).areCurrentIn(pod.pod().getMetadata()))
                .flatMap(PodView::target);
    }
}
