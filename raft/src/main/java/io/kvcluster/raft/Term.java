package io.kvcluster.raft;

/**
 * A Raft term, ordered by ring epoch and then by election number.
 *
 * @param epoch the ring epoch of the group's last membership change
 * @param election the election number within that epoch; 0 before the first election
 */
public record Term(long epoch, long election) implements Comparable<Term> {
    public static final Term NONE = new Term(0, 0);

    Term next() {
        return new Term(epoch, election + 1);
    }

    boolean isAfter(Term other) {
        return compareTo(other) > 0;
    }

    /** Handwritten because every message compares terms, and the generated method is slow until the JIT compiles it. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Term that && election == that.election && epoch == that.epoch;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + Long.hashCode(election);
    }

    @Override
    public int compareTo(Term other) {
        int byRing = Long.compare(epoch, other.epoch);
        return byRing != 0 ? byRing : Long.compare(election, other.election);
    }

    @Override
    public String toString() {
        return epoch + "." + election;
    }
}
