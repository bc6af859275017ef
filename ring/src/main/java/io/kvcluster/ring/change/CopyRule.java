package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a move may switch reads to the target replicas: once every replica that must prove its copy has done so.
 */
final class CopyRule {
    private CopyRule() {}

    /** Returns the first missing proof, or empty if all proofs are present. */
    static Optional<String> missingProof(Ring ring, int partition, MemberReports reports) {
        for (Member prover : provers(ring, partition)) {
            Optional<String> missing = missingProof(ring, partition, prover, reports);
            if (missing.isPresent()) {
                return missing;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the target replicas that must prove their copy. Joining replicas always must.
     *
     * <p>All target replicas must if too few of the remaining ones might hold an acknowledged write, so repair reaches
     * every replica before a quorum or the replication factor shrinks. All must also when the partition switches to
     * single-leader mode, because a leader serves reads from its own data. After the switch, the Raft log carries all
     * later writes.
     */
    static List<Member> provers(Ring ring, int partition) {
        List<Member> target = ring.target(partition);
        boolean joinersSuffice = ring.hasSingleLeader(partition)
                || (!ring.targetHasSingleLeader(partition) && preservesQuorumOverlap(ring, partition));
        return joinersSuffice
                ? target.stream()
                        .filter(member -> ring.joins(partition, member.getStoreId()))
                        .toList()
                : target;
    }

    /**
     * Returns whether every new read quorum includes a replica with each value that was acknowledged or read at the
     * same level before the move. In the worst case min(W, N-R+1) of the N source replicas hold the value, and all
     * departing replicas are among them. Joining replicas hold it after the copy.
     */
    private static boolean preservesQuorumOverlap(Ring ring, int partition) {
        int before = ring.replicas(partition).size();
        int after = ring.target(partition).size();
        int majority = QuorumNeeds.majority(before);
        int read = ring.read(partition);
        int write = ring.write(partition);
        int readAfter = ring.targetRead(partition);
        boolean promisedAfter = readAfter + ring.targetWrite(partition) > after;
        boolean promised = read + write > before;
        return preservesQuorumOverlap(before, majority, majority, QuorumNeeds.majority(after))
                && (!promisedAfter || (promised && preservesQuorumOverlap(before, read, write, readAfter)));
    }

    private static boolean preservesQuorumOverlap(int replicas, int read, int write, int readAfter) {
        return Math.min(write, replicas - read + 1) >= replicas - readAfter + 1;
    }

    /**
     * Checks one proof. The prover must have completed a repair session with every live source replica, and with {@code
     * max(R, N-W+1)} non-suspect source replicas, counting itself if it is one. A lost member does not lower that
     * number; if fewer replicas survive, all survivors are required.
     */
    private static Optional<String> missingProof(Ring ring, int partition, Member prover, MemberReports reports) {
        Optional<CopyProof> copy = reports.copyProof(ring, partition, prover);
        if (copy.isEmpty()) {
            return Optional.of(prover.getName() + " has not reported the progress of its copy yet");
        }
        if (!copy.get().complete()) {
            return Optional.of(prover.getName() + " has not completed its copy yet");
        }
        Set<String> exchanged = new HashSet<>(copy.get().repairedWith());
        exchanged.add(prover.getStoreId());
        Set<String> met = new HashSet<>(copy.get().repairedWithIncludingSuspect());
        met.addAll(exchanged);
        List<Member> old = ring.replicas(partition);
        QuorumNeeds needs = ring.needs(partition);
        long counted = old.stream()
                .filter(member -> exchanged.contains(member.getStoreId()))
                .count();
        boolean allSurvivors =
                old.stream().allMatch(member -> member.getDiskGone() || exchanged.contains(member.getStoreId()));
        if (counted < needs.copy() && !allSurvivors) {
            return Optional.of(prover.getName() + " has completed repair with " + counted + " of " + needs.copy()
                    + " required source replicas");
        }
        return old.stream()
                .filter(member -> reports.isLive(member) && !met.contains(member.getStoreId()))
                .map(member ->
                        prover.getName() + " has not completed repair with " + member.getName() + ", which is live")
                .findFirst();
    }
}
