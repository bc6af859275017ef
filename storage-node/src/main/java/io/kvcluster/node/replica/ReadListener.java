package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;

/** Receives exactly one result, on the partition's loop. */
public interface ReadListener {
    void onRecord(RecordView held);

    void refused(Refusal why);
}
