package io.kvcluster.node.replica;

import io.kvcluster.node.version.Dot;
import java.util.Optional;

/** Issues the dots of one core loop. Confined to that loop. */
public interface TimestampSource {
    /** Runs {@code then}, usually immediately, once a timestamp above {@code floor} is durably reserved. */
    void whenReady(long floor, Runnable then);

    /**
     * Issues a dot above {@code floor} and above all that this loop issued or observed. Returns empty if none is
     * reserved.
     */
    Optional<Dot> next(long floor);

    /** The node's current HLC time. No issued or observed timestamp is higher. */
    long now();

    /**
     * Runs {@code then}, usually immediately, once the store's HLC has reached the timestamp in a way that survives a
     * restart.
     */
    void whenPast(long timestamp, Runnable then);
}
