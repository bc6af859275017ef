package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;

/** Receives exactly one result of restoring a corrupt record, on the partition's loop. */
public interface RestoreListener {
    /** All versions are durable again. */
    void restored();

    /** Versions that no replica had were durably discarded; the others are restored. */
    void lost();

    /** The record is still corrupt. */
    void refused(Refusal why);
}
