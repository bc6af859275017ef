package io.kvcluster.node.peer.clock;

/** The node's hybrid logical clock, as far as frames touch it. Any thread. */
public interface HlcObserver {
    /** The value that an outgoing frame carries: at least every stamp given so far. */
    long current();

    /** Moves the clock past a received value. False, and nothing moves, when it does not {@link #accepts accept} that. */
    boolean tryObserve(long hlc);

    /** Whether the value is near the time of the members, or near one that they agreed on, or moves nothing. */
    boolean accepts(long hlc);

    /** So far the HLC of a majority of the members has come: what is near that is accepted, wherever the wall clocks are. */
    void agreed(long hlc);
}
