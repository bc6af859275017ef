package io.kvcluster.raft;

/**
 * The metadata of a log entry.
 *
 * @param bytes payload size; 0 for the no-op entry with which a leader starts its term
 */
public record Entry(Term term, int bytes) {
    @Override
    public String toString() {
        return term + ":" + bytes;
    }
}
