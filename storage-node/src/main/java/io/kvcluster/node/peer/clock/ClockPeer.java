package io.kvcluster.node.peer.clock;

/** The view of a peer that {@link ClockSkewMonitor} needs. Accessed on the peer loop. */
public interface ClockPeer {
    /** Returns the peer's pod name, for log messages. */
    String name();

    /** Returns true if the local ring does not list the peer. The clock of such a peer is ignored. */
    boolean isNonMember();

    /** Returns the peer's clock samples, always the same instance. */
    ClockSkewMonitor.Samples clockSamples();
}
