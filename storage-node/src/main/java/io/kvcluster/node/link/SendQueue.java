package io.kvcluster.node.link;

import io.kvcluster.node.peer.ByteRateLimiter;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.link.ImportedRecord;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Sends records over one link in batches, and repeats each until the other cluster has acknowledged it. Confined to the
 * link's loop.
 */
final class SendQueue {
    private static final int BATCH_RECORDS = 256;
    private static final int BATCH_BYTES = 256 << 10;
    private static final int MAX_CALLS = 8;

    private static final class Batch {
        /** The records that are not acknowledged yet. */
        List<ImportedRecord> records = new ArrayList<>();
        /** By partition: runs once this batch and all earlier ones are acknowledged. */
        final Map<Integer, Runnable> whenDelivered = new TreeMap<>();

        boolean sealed;
        boolean inFlight;
        /** The last attempt failed, and the next waits for a tick. */
        boolean failed;
    }

    private final LinkServices services;
    private final LinkCalls calls;
    private final Predicate<Ring> maySend;
    private final Runnable onRoom;
    private final ByteBudget memory;
    /** The batches with unacknowledged records, oldest first. Only the last can be open. */
    private final List<Batch> batches = new ArrayList<>();

    private ByteRateLimiter limiter;
    private long bytesPerSecond = 1;
    private int openBytes;

    private int running;
    private boolean waitsForLimiter;
    private boolean closed;
    private String failure = "";

    /** @param onRoom runs when {@link #hasRoom} may have become true */
    SendQueue(LinkServices services, LinkCalls calls, Predicate<Ring> maySend, Runnable onRoom) {
        this.services = services;
        this.calls = calls;
        this.maySend = maySend;
        this.onRoom = onRoom;
        this.memory = new ByteBudget(
                services.node().memory().account(MemoryUse.LINK),
                services.settings().memoryBytes());
        this.limiter = new ByteRateLimiter(bytesPerSecond, services.nanos());
    }

    /** Records that were already being read may be added after this has become false. */
    boolean hasRoom() {
        return memory.hasRoom();
    }

    long memoryBytes() {
        return memory.used();
    }

    /** Why records are being sent again; empty if none is. */
    String failure() {
        return batches.isEmpty() ? "" : failure;
    }

    void add(ImportedRecord record) {
        if (openBytes + record.getSerializedSize() > BATCH_BYTES) {
            flush();
        }
        if (batches.isEmpty() || batches.getLast().sealed) {
            batches.add(new Batch());
        }
        batches.getLast().records.add(record);
        openBytes += record.getSerializedSize();
        memory.forceReserve(LinkSettings.bytesOf(record));
        if (batches.getLast().records.size() == BATCH_RECORDS || !hasRoom()) {
            flush();
        }
    }

    /**
     * Runs the task once every record added so far is acknowledged, unless a later task of the partition replaces it.
     *
     * <p><b>Must</b>: a checkpoint waits for this. Otherwise the next sender skips records that never arrived.
     */
    void whenDelivered(int partition, Runnable task) {
        if (batches.isEmpty()) {
            task.run();
        } else {
            batches.getLast().whenDelivered.put(partition, task);
        }
    }

    void flush() {
        if (!batches.isEmpty()) {
            batches.getLast().sealed = true;
        }
        openBytes = 0;
        send();
    }

    /** Also repeats the failed batches. */
    void tick() {
        batches.forEach(batch -> batch.failed = false);
        flush();
    }

    void close() {
        closed = true;
        batches.clear();
        memory.release(memory.used());
    }

    private void send() {
        Ring ring = services.ring();
        if (ring == null || !maySend.test(ring)) {
            return;
        }
        if (bytesPerSecond != ring.link().table().getBytesPerSecond()) {
            bytesPerSecond = ring.link().table().getBytesPerSecond();
            limiter = new ByteRateLimiter(bytesPerSecond, services.nanos());
        }
        for (int i = 0; i < batches.size() && running < MAX_CALLS; i++) {
            Batch batch = batches.get(i);
            if (batch.sealed && !batch.inFlight && !batch.failed) {
                if (mustWaitForLimiter()) {
                    return;
                }
                send(ring, batch);
            }
        }
    }

    private boolean mustWaitForLimiter() {
        long waitNanos = limiter.waitNanos(services.nanos());
        if (waitNanos > 0 && !waitsForLimiter) {
            waitsForLimiter = true;
            services.loop().schedule(waitNanos, () -> {
                waitsForLimiter = false;
                send();
            });
        }
        return waitNanos > 0;
    }

    private void send(Ring ring, Batch batch) {
        batch.inFlight = true;
        running++;
        limiter.charge(
                batch.records.stream()
                        .mapToInt(ImportedRecord::getSerializedSize)
                        .sum(),
                services.nanos());
        calls.sendRecords(
                ring,
                batch.records,
                services.settings().importTimeout().toNanos(),
                services.loop(),
                result -> onResult(batch, result));
    }

    private void onResult(Batch batch, LinkCalls.Result result) {
        if (closed) {
            return;
        }
        running--;
        memory.release(bytesOf(batch.records) - bytesOf(result.failed()));
        batch.records = result.failed();
        batch.inFlight = false;
        batch.failed = !result.failed().isEmpty();
        if (batch.failed) {
            failure = result.cause();
        } else {
            remove(batch);
        }
        send();
        onRoom.run();
    }

    private static long bytesOf(List<ImportedRecord> records) {
        return records.stream().mapToLong(LinkSettings::bytesOf).sum();
    }

    private void remove(Batch batch) {
        int index = batches.indexOf(batch);
        batches.remove(index);
        if (index == 0) {
            failure = "";
            batch.whenDelivered.values().forEach(Runnable::run);
        } else {
            batches.get(index - 1).whenDelivered.putAll(batch.whenDelivered);
        }
    }
}
