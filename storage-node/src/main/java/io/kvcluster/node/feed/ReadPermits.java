package io.kvcluster.node.feed;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** Limits the bytes of the reads that one loop's feeds have in flight. Waiting feeds take turns. Confined to that loop. */
final class ReadPermits {
    private final long maxBytes;
    private final SequencedSet<KeyReads> waiting = new LinkedHashSet<>();
    private long usedBytes;

    ReadPermits(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** May exceed the limit by one read, so that a record of any size can be read. After false, {@code reads} is resumed later. */
    boolean tryAcquire(long bytes, KeyReads reads) {
        if (usedBytes >= maxBytes) {
            waiting.add(reads);
            return false;
        }
        usedBytes += bytes;
        return true;
    }

    void release(long bytes) {
        usedBytes -= bytes;
        while (usedBytes < maxBytes && !waiting.isEmpty()) {
            waiting.removeFirst().startReads();
        }
    }
}
