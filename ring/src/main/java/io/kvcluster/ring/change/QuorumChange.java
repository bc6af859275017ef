package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.QuorumNeeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Delays a change of quorums or mode while the live members could not serve the result, so that the change never makes
 * a working partition unavailable.
 */
final class QuorumChange {
    private QuorumChange() {}

    /**
     * Why the next step of the move must wait; empty if it may be taken, or if the move keeps the quorums and the mode.
     *
     * @param replicas the members of {@code now}
     * @param target the members of {@code move}
     */
    static Optional<String> blockingReason(
            Partition current, List<Member> replicas, Move move, List<Member> target, MemberReports reports) {
        if (current.getRead() == move.getRead()
                && current.getWrite() == move.getWrite()
                && current.getSingleLeader() == move.getSingleLeader()) {
            return Optional.empty();
        }
        if (!move.getSingleLeader()) {
            int needed = QuorumNeeds.largest(target.size(), move.getRead(), move.getWrite());
            String quorums = "read " + move.getRead() + " and write " + move.getWrite() + " need";
            return checkLiveReplicas(target, needed, quorums, reports)
                    .or(() -> checkElectionQuorum(current, replicas, reports));
        }
        int needed =
                Math.max(move.getWrite(), new QuorumNeeds(target, move.getRead(), move.getWrite(), true).election());
        return checkLiveReplicas(target, needed, "a leader with write " + move.getWrite() + " needs", reports)
                .or(() -> checkElectionQuorum(current, replicas, reports));
    }

    /** Each step of a move starts a new Raft term, in which the current replicas must elect a leader. */
    private static Optional<String> checkElectionQuorum(
            Partition current, List<Member> replicas, MemberReports reports) {
        return current.getSingleLeader()
                ? checkLiveReplicas(
                        replicas,
                        new QuorumNeeds(replicas, current.getRead(), current.getWrite(), true).election(),
                        "an election with the current write " + current.getWrite() + " needs",
                        reports)
                : Optional.empty();
    }

    private static Optional<String> checkLiveReplicas(
            List<Member> members, int quorum, String subject, MemberReports reports) {
        List<Member> remaining =
                members.stream().filter(member -> !member.getDiskGone()).toList();
        List<Member> down =
                remaining.stream().filter(member -> !reports.isLive(member)).toList();
        int needed = Math.min(quorum, remaining.size());
        int live = remaining.size() - down.size();
        return live >= needed
                ? Optional.empty()
                : Optional.of("the change of quorums or mode is blocked because " + subject + " " + needed
                        + " live replicas and only " + live + " are up (down: "
                        + down.stream().map(Member::getName).sorted().collect(Collectors.joining(", ")) + ")");
    }
}
