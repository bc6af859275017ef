package io.kvcluster.node.repair;

/** The limits that a link to another cluster puts on the watermark (ADR 38). Thread-safe. */
public interface LinkFloors {
    /** The other cluster has every local change up to this HLC timestamp; {@code Long.MAX_VALUE} if none are sent. */
    long sent(int partition);

    /**
     * A majority of the replicas has every change of the other cluster up to this HLC timestamp;
     * {@code Long.MAX_VALUE} if none are received.
     */
    long received(int partition);
}
