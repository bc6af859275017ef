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
    static Optional<String> obstacle(
            Partition now, List<Member> replicas, Move move, List<Member> target, Reports reports) {
        if (now.getRead() == move.getRead()
                && now.getWrite() == move.getWrite()
                && now.getSingleLeader() == move.getSingleLeader()) {
            return Optional.empty();
        }
        if (!move.getSingleLeader()) {
            int needed = QuorumNeeds.largest(target.size(), move.getRead(), move.getWrite());
            String quorums = "read " + move.getRead() + " and write " + move.getWrite() + " need";
            return shortage(target, needed, quorums, reports).or(() -> election(now, replicas, reports));
        }
        int needed = Math.max(move.getWrite(), QuorumNeeds.votes(target.size(), move.getWrite()));
        return shortage(target, needed, "a leader with write " + move.getWrite() + " needs", reports)
                .or(() -> election(now, replicas, reports));
    }

    /** Each step of a move starts a new Raft term, in which the current replicas must elect a leader. */
    private static Optional<String> election(Partition now, List<Member> replicas, Reports reports) {
        return now.getSingleLeader()
                ? shortage(
                        replicas,
                        QuorumNeeds.votes(replicas.size(), now.getWrite()),
                        "an election with the current write " + now.getWrite() + " needs",
                        reports)
                : Optional.empty();
    }

    private static Optional<String> shortage(List<Member> members, int quorum, String subject, Reports reports) {
        List<Member> remaining =
                members.stream().filter(member -> !member.getDiskGone()).toList();
        List<Member> down =
                remaining.stream().filter(member -> !reports.live(member)).toList();
        int needed = Math.min(quorum, remaining.size());
        int live = remaining.size() - down.size();
        return live >= needed
                ? Optional.empty()
                : Optional.of("the change of quorums or mode is blocked because " + subject + " " + needed
                        + " live replicas and only " + live + " are up (down: "
                        + down.stream().map(Member::getName).sorted().collect(Collectors.joining(", ")) + ")");
    }
}
