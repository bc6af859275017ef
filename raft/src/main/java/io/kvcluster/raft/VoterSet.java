package io.kvcluster.raft;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Replicas that decide together.
 *
 * @param voters in the order of the ring: the first should lead
 * @param copies how many have to hold an entry before it is committed
 * @param gone voters whose disks are gone for good
 */
public record VoterSet(List<String> voters, int copies, Set<String> gone) {
    public VoterSet {
        voters = List.copyOf(voters);
        gone = Set.copyOf(gone);
        if (copies < 1 || copies > voters.size()) {
            throw new IllegalArgumentException("copies is " + copies + ", but must be 1.." + voters.size());
        }
    }

    /** With the copies of a majority. */
    public static VoterSet of(String... voters) {
        return new VoterSet(List.of(voters), voters.length / 2 + 1, Set.of());
    }

    boolean commits(Predicate<String> holds) {
        return hasAtLeast(copies, holds);
    }

    boolean elects(Predicate<String> votes) {
        return hasAtLeast(votesNeeded(), votes);
    }

    /** Whether each entry that was committed is held by one of these. */
    boolean meetsEachCommit(Predicate<String> chosen) {
        return hasAtLeast(voters.size() - copies + 1, chosen);
    }

    /** Whether these include every voter whose disk is not gone. */
    boolean isUnanimous(Predicate<String> chosen) {
        return hasAtLeast(voters.size(), chosen);
    }

    /** Whether no leader of a later term can have been elected without one of these. */
    boolean confirms(Predicate<String> answered) {
        return hasAtLeast(voters.size() - votesNeeded() + 1, answered);
    }

    /** So many meet each majority and each set of replicas that committed something. */
    private int votesNeeded() {
        return Math.max(voters.size() / 2 + 1, voters.size() - copies + 1);
    }

    /** Replicas that are gone lower a number to all that are left, and never below. */
    private boolean hasAtLeast(int needed, Predicate<String> chosen) {
        int left = 0;
        int found = 0;
        for (String voter : voters) {
            if (gone.isEmpty() || !gone.contains(voter)) {
                left++;
                found += chosen.test(voter) ? 1 : 0;
            }
        }
        return left > 0 && found >= Math.min(needed, left);
    }
}
