package io.kvcluster.raft;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The group's membership, as defined by the ring.
 *
 * @param epoch the ring epoch of the last membership change
 * @param sets one voter set, or two while the partition moves (the next set last); a quorum must be reached in each
 * @param learners members that receive entries but count toward no quorum
 * @param recoveryEpoch epoch of the latest forced recovery, which accepts all data loss under earlier rings; 0 for none
 */
public record RaftMembers(long epoch, List<VoterSet> sets, Set<String> learners, long recoveryEpoch) {
    public RaftMembers {
        sets = List.copyOf(sets);
        // A stable order keeps simulations deterministic.
        learners = Collections.unmodifiableSet(new LinkedHashSet<>(learners));
        if (sets.isEmpty()) {
            throw new IllegalArgumentException("a group needs voters");
        }
    }

    public RaftMembers(long epoch, List<VoterSet> sets, Set<String> learners) {
        this(epoch, sets, learners, 0);
    }

    public RaftMembers(long epoch, VoterSet voters) {
        this(epoch, List.of(voters), Set.of());
    }

    /** Whether these members can commit an entry without the others. */
    public boolean canCommit(Predicate<String> available) {
        return sets.stream().allMatch(set -> set.commits(available));
    }

    /** Whether these members are enough votes for an election. */
    public boolean canElect(Predicate<String> available) {
        return sets.stream().allMatch(set -> set.elects(available));
    }

    /** Whether a leader stays in office with only these members, itself included. */
    public boolean canConfirm(Predicate<String> available) {
        return sets.stream().allMatch(set -> set.confirms(available));
    }

    boolean isVoter(String member) {
        for (VoterSet set : sets) { // runs for every message, so avoid the cost of a stream
            if (set.voters().contains(member)) {
                return true;
            }
        }
        return false;
    }

    boolean isMember(String member) {
        return isVoter(member) || learners.contains(member);
    }

    /** All distinct members, voters first. */
    public Set<String> all() {
        Set<String> all = voters();
        all.addAll(learners);
        return all;
    }

    Set<String> voters() {
        Set<String> voters = new LinkedHashSet<>();
        sets.forEach(set -> voters.addAll(set.voters()));
        return voters;
    }

    /** The position in ring order; 0 is the preferred leader. */
    int positionOf(String voter) {
        return List.copyOf(voters()).indexOf(voter);
    }
}
