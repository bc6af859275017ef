package io.kvcluster.node.peer.clock;

/** The operations on the node's hybrid logical clock that the peer network needs. Thread-safe. */
public interface HlcObserver {
    /** Returns the HLC for an outgoing frame. It is at least as high as every timestamp issued so far. */
    long current();

    /**
     * Advances the clock past a received timestamp. Returns false and changes nothing if the timestamp is not {@link
     * #accepts accepted}.
     */
    boolean tryObserve(long hlc);

    /**
     * Returns true if the timestamp is close to the corrected time or to an {@link #recordAgreed agreed} timestamp, or would
     * not advance the clock.
     */
    boolean accepts(long hlc);

    /**
     * Records a timestamp that a majority of the members has reached. Timestamps close to it are accepted regardless of
     * the wall clocks.
     */
    void recordAgreed(long hlc);
}
