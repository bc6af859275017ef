package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;

/** Receives exactly one result, on the partition's loop. */
public interface WriteListener {
    /** The record, or one that covers it, is durable, and the write's epoch is still valid. */
    void durable();

    void refused(Refusal why);
}
