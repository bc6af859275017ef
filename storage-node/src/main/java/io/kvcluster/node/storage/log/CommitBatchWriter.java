package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements group commit. Takes queued entries, assigns consecutive LSNs and writes them to the active segment as one
 * batch with at most one fsync. Then posts their callbacks, in one task per owner loop. Owned by the log loop.
 *
 * <p>Network file systems and thin volumes may report a full disk only at the fsync. The batch is then <em>rolled
 * back</em>: the segment ends before it, and the batch is written again to the next segment. Its callbacks run once
 * that write is durable.
 */
final class CommitBatchWriter {
    private static final Logger log = LoggerFactory.getLogger(CommitBatchWriter.class);

    private final LogConfig config;
    private final Segments segments;
    private final LogMeter meter;
    private final Loop[] owners;
    private final CommitBatchBuffer batch;
    /** Callbacks that have not been posted yet, by owner index. */
    private final List<List<Runnable>> callbacks = new ArrayList<>();
    /** The entries of the current batch, in order. */
    private final List<LogEntry> batchEntries = new ArrayList<>();

    private long nextLsn;
    private long hlcFloor;
    private boolean idleMarkWritten = true;
    private boolean rolledBack;
    /** Whether the current batch has an entry that needs an fsync even with Periodic durability. */
    private boolean fsyncRequired;

    /** @param owners the callback loops, indexed by {@link LogEntry#owner} */
    CommitBatchWriter(LogConfig config, Segments segments, LogMeter meter, Loop[] owners, long hlcFloor) {
        this.config = config;
        this.segments = segments;
        this.meter = meter;
        this.owners = owners;
        this.batch = new CommitBatchBuffer(
                Math.min(config.maxBatchBytes(), config.segmentBytes()) + CommitBatchBuffer.HEADER_BYTES);
        this.nextLsn = segments.writtenLsn() + 1;
        this.hlcFloor = hlcFloor;
        for (int i = 0; i < owners.length; i++) {
            callbacks.add(new ArrayList<>());
        }
    }

    /** Returns the highest HLC timestamp that was reserved or written. */
    long hlcFloor() {
        return hlcFloor;
    }

    /** Returns true if the last entry written is an idle mark, or if nothing was written. */
    boolean isIdleMarkWritten() {
        return idleMarkWritten;
    }

    /** Returns true if the active segment has space for the entry and a format version that supports it. */
    boolean hasSpaceFor(LogEntry entry) {
        return entry.minFormatVersion() <= segments.version()
                && segments.position() + CommitBatchBuffer.HEADER_BYTES + LogFormat.size(entry.payloadBytes())
                        <= segmentBytes();
    }

    /** Returns the unused bytes of the active segment. */
    long remainingBytes() {
        return segmentBytes() - segments.position();
    }

    private long segmentBytes() {
        return Math.min(config.segmentBytes(), segments.length());
    }

    /**
     * Writes one batch with as many queued entries as fit, and always at least the first.
     *
     * @return the number of entries in the batch
     */
    int writeBatch(AppendQueue queue) throws IOException {
        batch.reset(segments.position());
        LogEntry entry = queue.peek();
        while (entry != null && fitsInBatch(entry)) {
            batchEntries.add(queue.take());
            add(entry);
            entry = queue.peek();
        }
        int entries = batchEntries.size();
        commit();
        return entries;
    }

    private boolean fitsInBatch(LogEntry entry) {
        int bytes = batch.bytes() + LogFormat.size(entry.payloadBytes());
        return batch.isEmpty()
                || (batch.hasSpaceFor(entry.payloadBytes())
                        && segments.position() + bytes <= segmentBytes()
                        && entry.minFormatVersion() <= segments.version());
    }

    private void add(LogEntry entry) {
        hlcFloor = Math.max(hlcFloor, entry.hlc());
        Header header = batch.add(segments.format(), entry, nextLsn++);
        LogEntry.Callback callback = entry.callback();
        callbacks.get(entry.owner()).add(() -> callback.onDurable(header));
        // A synced mark may share its batch with records, which a later mark must declare durable.
        idleMarkWritten = entry.type() == ControlEntryType.IDLE_MARK && !entry.requiresFsync();
        fsyncRequired |= entry.requiresFsync();
    }

    private void commit() throws IOException {
        int start = segments.position();
        try {
            segments.write(batch.finish(segments.format(), segments.durableLsn(), hlcFloor), nextLsn - 1);
            meter.recordBatch(batchEntries.size());
            if (fsyncRequired || config.durability() instanceof Durability.Fsync) {
                fsyncRequired = false;
                segments.force();
            }
        } catch (DiskFullException full) {
            if (!(config.durability() instanceof Durability.Fsync)) {
                throw full; // acknowledged writes that were not yet synced may be lost too
            }
            rollBack(start, full);
            return;
        }
        batchEntries.clear();
        postCallbacks();
    }

    /** Rolls back the current batch. All data before {@code start} is durable; any part of the batch may be too. */
    private void rollBack(int start, DiskFullException full) {
        log.warn(
                "The disk reported that it is full while a batch was written; the batch will be retried in a new segment",
                full);
        nextLsn -= batchEntries.size();
        segments.rollBackTo(start, nextLsn - 1);
        callbacks.forEach(List::clear);
        rolledBack = true;
    }

    /** Returns true if a rolled-back batch awaits its retry. Nothing else may be written to the active segment then. */
    boolean isRolledBack() {
        return rolledBack;
    }

    /** Retries the rolled-back batch after segment rotation. It may be rolled back again. */
    void retryBatch() throws IOException {
        rolledBack = false;
        batch.reset(segments.position());
        batchEntries.forEach(this::add);
        commit();
    }

    /** Rejects the entry. Its callback is posted by the next {@link #postCallbacks}. */
    void refuse(LogEntry entry, Refusal reason) {
        LogEntry.Callback callback = entry.callback();
        callbacks.get(entry.owner()).add(() -> callback.onRefused(reason));
    }

    void postCallbacks() {
        for (int owner = 0; owner < callbacks.size(); owner++) {
            List<Runnable> ready = callbacks.get(owner);
            if (!ready.isEmpty()) {
                callbacks.set(owner, new ArrayList<>(ready.size()));
                owners[owner].post(() -> ready.forEach(Runnable::run));
            }
        }
    }
}
