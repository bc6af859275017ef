package io.kvcluster.raft;

/**
 * Identifies a log entry. Two logs that contain the same position are identical up to it.
 *
 * @param index starts at 1; 0 is the position before the first entry
 */
public record LogPosition(long index, Term term) {
    public static final LogPosition START = new LogPosition(0, Term.NONE);

    /**
     * Whether a log that ends here is at least as up to date as one that ends at the other position (section 5.4.1 of
     * the paper).
     */
    public boolean isUpToDateWith(LogPosition other) {
        int byTerm = term.compareTo(other.term);
        return byTerm > 0 || (byTerm == 0 && index >= other.index);
    }

    @Override
    public String toString() {
        return index + "@" + term;
    }
}
