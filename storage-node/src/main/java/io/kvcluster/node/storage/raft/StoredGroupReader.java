package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogReader;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state and entries of one Raft group from their locations in the log. Used for one request, on a reader thread. */
final class StoredGroupReader {
    private static final Logger LOG = LoggerFactory.getLogger(StoredGroupReader.class);

    private final LogReader reader;
    private final int partition;
    private boolean outdated;

    StoredGroupReader(LogReader reader, int partition) {
        this.reader = reader;
        this.partition = partition;
    }

    /**
     * Returns true if compaction moved an entry during the read. The result is then invalid, and the locations must be
     * looked up again.
     */
    boolean isOutdated() {
        return outdated;
    }

    <T> RaftLog.Recovered<T> load(
            @Nullable Location state,
            long first,
            List<@Nullable Location> locations,
            Function<byte[], @Nullable T> summarize) {
        byte[] stateBytes = state == null ? null : read(state, "state");
        List<T> entries = entries(first, locations, summarize);
        long last = first + locations.size() - 1;
        T lastEntry = null;
        if (entries.size() < locations.size()) {
            lastEntry = entry(last, locations.getLast(), summarize);
        } else if (!entries.isEmpty()) {
            lastEntry = entries.getLast();
        }
        return new RaftLog.Recovered<>(
                stateBytes == null || stateBytes.length == 0 ? null : stateBytes,
                state != null && stateBytes == null,
                first,
                entries,
                last,
                lastEntry);
    }

    /** Reads entries up to the first one that is missing or damaged. */
    <T> List<T> entries(long first, List<@Nullable Location> locations, Function<byte[], @Nullable T> decode) {
        List<T> entries = new ArrayList<>(locations.size());
        for (Location at : locations) {
            T entry = entry(first + entries.size(), at, decode);
            if (entry == null) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private <T> @Nullable T entry(long index, @Nullable Location at, Function<byte[], @Nullable T> decode) {
        if (at == null) {
            LOG.error("Partition {}: Raft entry {} is missing", partition, index);
            return null;
        }
        byte[] bytes = read(at, "entry " + index);
        return bytes == null ? null : decode.apply(bytes);
    }

    private byte @Nullable [] read(Location at, String name) {
        switch (reader.read(at)) {
            case StoredEntry entry -> {
                return RaftEntryType.bytes(entry);
            }
            case LogReader.Corrupt(String why) ->
                LOG.error("Partition {}: Raft {} is damaged: {}", partition, name, why);
            case LogReader.Gone() -> outdated = true;
        }
        return null;
    }
}
