package io.kvcluster.raft;

/**
 * An entry of the log. Two logs that have an entry with the same index and term are equal up to it.
 *
 * @param index from 1 on; 0 is the place before the first entry
 */
public record Place(long index, Term term) {
    public static final Place START = new Place(0, Term.NONE);

    /** Whether a log that ends here has every committed entry that a log ending at the other place has (section 5.4.1 of the paper). */
    public boolean isUpToDateWith(Place other) {
        int byTerm = term.compareTo(other.term);
        return byTerm > 0 || (byTerm == 0 && index >= other.index);
    }

    @Override
    public String toString() {
        return index + "@" + term;
    }
}
