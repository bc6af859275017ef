package io.kvcluster.operator.moves;

import io.kvcluster.operator.observation.Observation;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MovePlan;
import java.util.List;

/** Calculates the data that still has to move until the ring matches the spec. */
final class RemainingMoves {
    private RemainingMoves() {}

    static MoveProgress.InProgress calculate(
            Observation observation, Ring ring, DesiredRingState wanted, MemberReports reports, String waitingFor) {
        List<Integer> moving = ring.moving();
        int copies = 0;
        long bytes = 0;
        for (int p : moving) {
            if (ring.move(p).getPhase() == MovePhase.COPY) {
                int joining = joining(ring, p);
                copies += joining;
                bytes += joining * MovePlan.estimateReplicaBytes(ring, reports, p);
            }
        }
        DesiredRingState all = Forecast.withFutureMembers(observation, ring, wanted);
        int lowest = Forecast.lowestCopies(ring);
        if (MovePlan.of(ring, all, reports) instanceof MovePlan.Result.Possible possible) {
            copies += possible.plan().copies();
            bytes += possible.plan().bytes();
            lowest = possible.plan().lowestCopies();
        }
        MoveProgress.PendingChanges ahead =
                new MoveProgress.PendingChanges(Forecast.joining(ring, all), Forecast.leaving(ring, all), lowest);
        return new MoveProgress.InProgress(
                type(observation, ring), goal(observation), moving.size(), copies, bytes, waitingFor, ahead);
    }

    private static int joining(Ring ring, int partition) {
        return (int) ring.target(partition).stream()
                .filter(member -> ring.joins(partition, member.getStoreId()))
                .count();
    }

    private static String type(Observation observation, Ring ring) {
        if (!ReplacedStores.hasNoReplacement(observation, ring)) {
            return "Replace";
        }
        long staying = ring.members().stream()
                .filter(member -> member.getState() == MemberState.NORMAL || member.getState() == MemberState.JOINING)
                .count();
        int wanted = observation.layout().members();
        if (staying > wanted || has(ring, MemberState.LEAVING)) {
            return "ScaleDown";
        }
        if (staying < wanted || has(ring, MemberState.JOINING)) {
            return "ScaleUp";
        }
        boolean otherCopies = ring.table().getPartitionsList().stream()
                .anyMatch(partition ->
                        partition.getReplicasCount() != observation.spec().replicationFactor());
        boolean otherQuorums = ring.table().getPartitionsList().stream()
                .anyMatch(partition -> partition.getRead() != observation.spec().readQuorum()
                        || partition.getWrite() != observation.spec().writeQuorum());
        boolean otherMode = ring.table().getPartitionsList().stream()
                .anyMatch(partition ->
                        partition.getSingleLeader() != DesiredMembers.wantsSingleLeader(observation.spec(), ring));
        if (otherCopies) {
            return "ChangeCopies";
        }
        return otherMode ? "ChangeMode" : otherQuorums ? "ChangeQuorums" : "Rebalance";
    }

    private static boolean has(Ring ring, MemberState state) {
        return ring.members().stream().map(Member::getState).anyMatch(state::equals);
    }

    /** <b>Must</b> keep its format: the text is stored in the status and compared to identify the running operation. */
    static String goal(Observation observation) {
        return observation.layout().members() + " members, "
                + observation.spec().replicationFactor() + " copies, quorums "
                + observation.spec().readQuorum() + "/" + observation.spec().writeQuorum()
                + (observation.spec().ledByOne() ? ", a single leader" : "");
    }
}
