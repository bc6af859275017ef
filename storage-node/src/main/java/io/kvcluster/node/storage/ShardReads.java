package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.log.Location;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one shard's reads from its cache, from the page cache, or else on a reader thread. Confined to the shard's loop. */
final class ShardReads {
    private static final Logger log = LoggerFactory.getLogger(ShardReads.class);
    private static final int MAX_CACHED_RECORD_BYTES = 256 << 10;
    /** After this many writes to a partition without a read, its new records are no longer cached. */
    private static final byte WRITES_WITHOUT_READ = 64;

    private final Loop loop;
    private final Shard.Dependencies deps;
    private final RecordCache cache;
    private final int shards;
    private final AtomicBoolean resizePending = new AtomicBoolean();
    /**
     * Per partition, the number of further writes to cache without a read. Usually only the first replica serves
     * values; the others would fill their caches with records that are never read.
     */
    private final byte[] cacheableWrites;

    private long corruptCount;
    private long hits;
    private long misses;
    private long blockingReads;

    ShardReads(Loop loop, Shard.Dependencies deps, int shards) {
        this.shards = shards;
        this.loop = loop;
        this.deps = deps;
        this.cache = new RecordCache(
                deps.config().cacheBytes() / shards,
                deps.memory().account(MemoryUse.RECORD_CACHE).newLease());
        this.cacheableWrites = new byte[deps.config().partitions()];
        Arrays.fill(cacheableWrites, WRITES_WITHOUT_READ);
        deps.memory().registerCache(() -> {
            if (resizePending.compareAndSet(false, true)) {
                loop.post(this::resizeCache);
            }
        });
    }

    /** Gives the cache its share of the memory that no other component uses. */
    void resizeCache() {
        resizePending.set(false);
        cache.setLimit(deps.memory().cacheLimit() / shards);
    }

    void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        cacheableWrites[partition] = WRITES_WITHOUT_READ;
        byte[] cached = cache.getIfPresent(at);
        if (cached != null) {
            hits++;
            done.accept(new ReadResult.Bytes(cached));
            return;
        }
        misses++;
        ReadResult.Bytes inMemory = deps.reader().readIfCached(partition, key, at);
        if (inMemory != null) {
            onDiskRead(partition, key, at, inMemory);
            // Posted, so that a caller that reads one record after another still yields the loop.
            loop.post(() -> done.accept(inMemory));
            return;
        }
        blockingReads++;
        boolean accepted = deps.readers().offer(() -> {
            ReadResult result = deps.reader().read(partition, key, at);
            loop.post(() -> {
                onDiskRead(partition, key, at, result);
                done.accept(result);
            });
        });
        if (!accepted) {
            done.accept(new ReadResult.Overloaded());
        }
    }

    private void onDiskRead(int partition, Key key, Location at, ReadResult result) {
        switch (result) {
            case ReadResult.Bytes(byte[] record) -> {
                if (record.length <= MAX_CACHED_RECORD_BYTES) {
                    cache.put(at, record);
                }
            }
            case ReadResult.Corrupt(String why) -> {
                log.error("Read a corrupt record: {}", why);
                reportCorrupt(partition, key, at);
            }
            case ReadResult.Gone() -> {}
            case ReadResult.Overloaded() -> {}
        }
    }

    /** Counts a corrupt record and reports it to the listener. */
    void reportCorrupt(int partition, Key key, Location at) {
        corruptCount++;
        deps.listener().corruptRecord(partition, key, at);
    }

    /**
     * Caches a newly written record, which is often read next. Skips partitions that are not being read, and large
     * records, which would evict many small ones.
     *
     * @param from the key's previous location, which is evicted, or null if it had none
     */
    void onWritten(int partition, @Nullable Location from, Location to, byte[] record) {
        if (cacheableWrites[partition] == 0 || record.length > MAX_CACHED_RECORD_BYTES) {
            if (from != null) {
                cache.invalidate(from);
            }
            return;
        }
        cacheableWrites[partition]--;
        if (from == null) {
            cache.put(to, record);
        } else {
            cache.replace(from, to, record);
        }
    }

    /** Updates the cache after compaction relocated a record. */
    void onRelocated(Location from, Location to) {
        byte[] cached = cache.getIfPresent(from);
        if (cached != null) {
            cache.replace(from, to, cached);
        }
    }

    long corruptCount() {
        return corruptCount;
    }

    long hits() {
        return hits;
    }

    /** Returns the number of misses that a reader thread served. */
    long blockingReads() {
        return blockingReads;
    }

    long misses() {
        return misses;
    }
}
