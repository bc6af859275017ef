package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.log.Location;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one shard's reads from its cache, or on a reader thread after a miss. Confined to the shard's loop. */
final class ShardReads {
    private static final Logger log = LoggerFactory.getLogger(ShardReads.class);
    private static final int CACHED_RECORD_BYTES = 256 << 10;
    /** After this many writes to a partition without a read, its new records are no longer cached. */
    private static final byte WRITES_WITHOUT_READ = 64;

    private final Loop loop;
    private final Shard.Ties ties;
    private final RecordCache cache;
    /**
     * Per partition, the number of further writes to cache without a read. Usually only the first replica serves
     * values; the others would fill their caches with records that are never read.
     */
    private final byte[] kept;

    private long corrupt;
    private long hits;
    private long misses;

    ShardReads(Loop loop, Shard.Ties ties, long cacheBytes) {
        this.loop = loop;
        this.ties = ties;
        this.cache = new RecordCache(cacheBytes);
        this.kept = new byte[ties.config().partitions()];
        Arrays.fill(kept, WRITES_WITHOUT_READ);
    }

    void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        kept[partition] = WRITES_WITHOUT_READ;
        byte[] cached = cache.getIfPresent(at);
        if (cached != null) {
            hits++;
            done.accept(new ReadResult.Bytes(cached));
            return;
        }
        misses++;
        boolean accepted = ties.readers().offer(() -> {
            ReadResult result = ties.reader().read(partition, key, at);
            loop.post(() -> {
                note(partition, key, at, result);
                done.accept(result);
            });
        });
        if (!accepted) {
            done.accept(new ReadResult.Overloaded());
        }
    }

    private void note(int partition, Key key, Location at, ReadResult result) {
        switch (result) {
            case ReadResult.Bytes(byte[] record) -> {
                if (record.length <= CACHED_RECORD_BYTES) {
                    cache.put(at, record);
                }
            }
            case ReadResult.Corrupt(String why) -> {
                log.error("Read a corrupt record: {}", why);
                corrupt(partition, key, at);
            }
            case ReadResult.Gone() -> {}
            case ReadResult.Overloaded() -> {}
        }
    }

    /** Counts a corrupt record and reports it to the listener. */
    void corrupt(int partition, Key key, Location at) {
        corrupt++;
        ties.listener().corruptRecord(partition, key, at);
    }

    /**
     * Caches a newly written record, which is often read next. Skips partitions that are not being read, and large
     * records, which would evict many small ones.
     *
     * @param from the key's previous location, which is evicted, or null if it had none
     */
    void written(int partition, @Nullable Location from, Location to, byte[] record) {
        if (kept[partition] == 0 || record.length > CACHED_RECORD_BYTES) {
            if (from != null) {
                cache.invalidate(from);
            }
            return;
        }
        kept[partition]--;
        if (from == null) {
            cache.put(to, record);
        } else {
            cache.replace(from, to, record);
        }
    }

    /** Updates the cache after compaction relocated a record. */
    void moved(Location from, Location to) {
        byte[] cached = cache.getIfPresent(from);
        if (cached != null) {
            cache.replace(from, to, cached);
        }
    }

    long corrupt() {
        return corrupt;
    }

    long hits() {
        return hits;
    }

    long misses() {
        return misses;
    }
}
