package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.records.Entry;
import java.io.IOException;
import java.util.List;

/** Supplies the entries of an export. */
interface ExportSource {
    /**
     * Consecutive entries of one partition.
     *
     * @param upTo the last key that was examined
     * @param withSiblings the number of entries that had more than one value
     * @param deletedOrExpired the number of examined keys that are deleted or expired
     * @param gaps the data that may be missing from these entries
     */
    record Chunk(List<Entry> entries, ByteString upTo, int withSiblings, int deletedOrExpired, ExportGaps gaps) {}

    /** Receives the chunks of a partition in key order. */
    interface Sink {
        void accept(Chunk chunk) throws IOException;
    }

    /** @param after the last key that is already exported; empty for none */
    void export(int partition, ByteString after, Sink sink) throws IOException, InterruptedException;
}
