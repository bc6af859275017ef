package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.Priority;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The node's budget for Raft entries, in memory and on disk. Every entry is in the log, so its
 * payload can be evicted and read back; only entries that are being written, or whose client is waiting, must stay in
 * memory. Thread-safe.
 *
 * <p>Large proposals stop at two thirds of the budget, small ones at five sixths.
 * The rest is for entries from other leaders and for applying committed
 * entries, so that two leaders never wait for each other's memory.
 */
public final class RaftMemory {
    private final long limit;
    private final MemoryAccount account;
    private final LongSupplier headroom;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong unstored = new AtomicLong();
    private final AtomicLong metadata = new AtomicLong();

    /** @param headroom the bytes of records for which the disk is guaranteed to have space */
    RaftMemory(long limit, LongSupplier headroom, MemoryAccount account) {
        this.account = account;
        this.headroom = headroom;
        this.limit = limit;
    }

    long used() {
        return used.get();
    }

    /** Negative amounts release memory. */
    public void charge(long payloadBytes, long metadataBytes) {
        if (payloadBytes + metadataBytes != 0) {
            used.addAndGet(payloadBytes + metadataBytes);
            account.charge(payloadBytes + metadataBytes);
        }
        if (metadataBytes != 0) {
            metadata.addAndGet(metadataBytes);
        }
    }

    /** Counts entries with values whose records are not written yet, evicted or not. */
    public void chargeUnstored(long bytes) {
        unstored.addAndGet(bytes);
    }

    /** Large values stop earlier, so that they cannot starve small ones. */
    boolean admitsValue(long bytes) {
        return admitsLoad(bytes) && !lacksHeadroom();
    }

    /** As {@link #admitsValue}, for values that are only read. */
    public boolean admitsLoad(long bytes) {
        return bytes <= Priority.SMALL_BYTES
                ? used.get() < limit / 6 * 5
                : used.get() < limit / 3 * 2 && (used.get() <= limit / 8 || account.hasRoom());
    }

    /** The records of the pending entries should be written now: more of them might not fit on a disk that is nearly full. */
    boolean lacksHeadroom() {
        return unstored.get() >= headroom.getAsLong();
    }

    boolean isExhausted() {
        return used.get() >= limit;
    }

    /**
     * Whether evicted entries may be read back. Metadata alone must not prevent that, because it is released only after its entries were read,
     * sent and applied.
     */
    boolean admitsReads() {
        return !isExhausted() || used.get() - metadata.get() < limit / 3;
    }

    /** Groups should release the entries that they do not need in memory. */
    boolean isUnderPressure() {
        return used.get() > limit / 3 || !account.hasRoom();
    }

    /** Evicting payloads is not enough: entries that are retained for slow followers have to go too. */
    boolean hasTooManyEntries() {
        return metadata.get() > limit / 3;
    }
}
