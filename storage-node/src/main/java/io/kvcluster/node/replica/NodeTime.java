package io.kvcluster.node.replica;

/** The HLC time of the whole node, which the clocks of its loops follow. Thread-safe. */
public interface NodeTime {
    /**
     * The lower bound for new timestamps: those received from peers, and those on which local decisions depend. It
     * excludes the timestamps of other loops, which write other keys; including them would push the clock ahead of wall
     * time on a machine with many cores.
     */
    long lowerBound();

    /** The highest timestamp that the node has issued or observed. */
    long greatest();

    /** Records a timestamp that a loop issued. */
    void recordIssued(long timestamp);

    /** Makes all future timestamps exceed this one. */
    void advancePast(long timestamp);
}
