package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogReader;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a record from the log and verifies that it belongs to the expected partition and key. Thread-safe; reads block.
 */
final class RecordReader {
    private final LogReader log;

    RecordReader(LogReader log) {
        this.log = log;
    }

    ReadResult read(int partition, Key key, Location at) {
        return switch (log.read(at)) {
            case StoredEntry entry -> record(entry, partition, key);
            case LogReader.Corrupt(String why) -> new ReadResult.Corrupt(why);
            case LogReader.Gone() -> new ReadResult.Gone();
        };
    }

    /** Returns the record if it can be read without blocking, or else null. */
    ReadResult.@Nullable Bytes readIfCached(int partition, Key key, Location at) {
        StoredEntry entry = log.readIfCached(at);
        return entry != null && record(entry, partition, key) instanceof ReadResult.Bytes bytes ? bytes : null;
    }

    /** Reads the record and also verifies that its LSN and metadata match the index row. */
    ReadResult verify(int partition, IndexRow row) {
        return switch (log.read(row.at())) {
            case StoredEntry entry -> {
                ReadResult found = record(entry, partition, row.key());
                boolean same = found instanceof ReadResult.Corrupt
                        || (entry.lsn() == row.lsn() && Arrays.equals(RecordPayload.meta(entry), row.meta()));
                yield same ? found : corrupt(row.at(), "its LSN or metadata does not match the index");
            }
            case LogReader.Corrupt(String why) -> new ReadResult.Corrupt(why);
            case LogReader.Gone() -> new ReadResult.Gone();
        };
    }

    private static ReadResult record(StoredEntry entry, int partition, Key key) {
        if (entry.type() != RecordType.RECORD || entry.partition() != partition) {
            return corrupt(entry.at(), "the entry has an unexpected type or partition");
        }
        if (!RecordPayload.isWellFormed(entry)) {
            return corrupt(entry.at(), "its key and metadata lengths exceed the payload");
        }
        if (!RecordPayload.hasKey(entry, key)) {
            return corrupt(entry.at(), "the entry belongs to another key");
        }
        return new ReadResult.Bytes(RecordPayload.record(entry));
    }

    private static ReadResult corrupt(Location at, String why) {
        return new ReadResult.Corrupt(LogReader.Corrupt.at(at, why).why());
    }
}
