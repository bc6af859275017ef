package io.kvcluster.raft;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A set of voters and its quorum sizes.
 *
 * @param voters in ring order; the first is the preferred leader
 * @param commitQuorum the number of voters that must hold an entry to commit it
 * @param lost voters whose disks are permanently lost
 */
public record VoterSet(List<String> voters, int commitQuorum, Set<String> lost) {
    public VoterSet {
        voters = List.copyOf(voters);
        lost = Set.copyOf(lost);
        if (commitQuorum < 1 || commitQuorum > voters.size()) {
            throw new IllegalArgumentException(
                    "the commit quorum is " + commitQuorum + ", but must be 1.." + voters.size());
        }
    }

    /** Uses a majority as the commit quorum. */
    public static VoterSet of(String... voters) {
        return new VoterSet(List.of(voters), voters.length / 2 + 1, Set.of());
    }

    boolean commits(Predicate<String> holds) {
        return hasAtLeast(commitQuorum, holds);
    }

    boolean elects(Predicate<String> votes) {
        return hasAtLeast(votesNeeded(), votes);
    }

    /** Whether the chosen voters intersect every commit quorum. */
    boolean intersectsEveryCommitQuorum(Predicate<String> chosen) {
        return hasAtLeast(voters.size() - commitQuorum + 1, chosen);
    }

    /** Whether the chosen voters include every voter whose disk is not lost. */
    boolean isUnanimous(Predicate<String> chosen) {
        return hasAtLeast(voters.size(), chosen);
    }

    /**
     * Whether these voters intersect every election quorum, so that no later leader was elected without one of them.
     */
    boolean confirms(Predicate<String> answered) {
        return hasAtLeast(voters.size() - votesNeeded() + 1, answered);
    }

    /** Whether every election needs this member's vote, even if no voter is lost. */
    boolean needs(String member) {
        return votesNeeded() == voters.size() && voters.contains(member);
    }

    /** An election quorum must intersect every majority and every commit quorum. */
    private int votesNeeded() {
        return Math.max(voters.size() / 2 + 1, voters.size() - commitQuorum + 1);
    }

    /** Lost voters lower the requirement to all remaining voters, but never further. */
    private boolean hasAtLeast(int needed, Predicate<String> chosen) {
        int left = 0;
        int found = 0;
        for (String voter : voters) {
            if (lost.isEmpty() || !lost.contains(voter)) {
                left++;
                found += chosen.test(voter) ? 1 : 0;
            }
        }
        return left > 0 && found >= Math.min(needed, left);
    }
}
