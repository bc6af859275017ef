package io.kvcluster.node.consensus;

/**
 * A read that waits for ReadIndex: until leadership is confirmed and the entries committed at its arrival are applied.
 */
interface PendingRead {
    void ready();

    /** Leadership could not be confirmed. */
    void failed();
}
