package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.ControlEntryType.BatchHeader;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.nio.ByteBuffer;

/** Encodes one commit batch in its on-disk layout: the batch header, followed by the entries. */
final class CommitBatchBuffer {
    static final int HEADER_BYTES = LogFormat.size(ControlEntryType.BATCH_HEADER_PAYLOAD_BYTES);

    private final int defaultCapacity;
    private ByteBuffer buffer;
    private int offset;
    private int entries;
    private long firstLsn;

    CommitBatchBuffer(int defaultCapacity) {
        this.defaultCapacity = defaultCapacity;
        this.buffer = ByteBuffer.allocateDirect(defaultCapacity);
    }

    void reset(int segmentOffset) {
        offset = segmentOffset;
        entries = 0;
        if (buffer.capacity() > defaultCapacity) {
            buffer = ByteBuffer.allocateDirect(defaultCapacity);
        }
        buffer.clear().position(HEADER_BYTES);
    }

    boolean isEmpty() {
        return entries == 0;
    }

    /** Returns the current size of the batch, including its header. */
    int bytes() {
        return buffer.position();
    }

    /** Returns true if the entry fits without growing the buffer. */
    boolean hasSpaceFor(int payloadBytes) {
        return buffer.remaining() >= LogFormat.size(payloadBytes);
    }

    Header add(LogFormat format, LogEntry entry, long lsn) {
        int payloadBytes = entry.payloadBytes();
        int start = beginEntry(payloadBytes, lsn);
        entry.putPayload(buffer);
        return finishEntry(format, start, payloadBytes, entry.type(), entry.partition(), lsn, entry.hlc());
    }

    /** Adds a copy of an entry from another segment. */
    Header add(LogFormat format, Header header, long lsn, ByteBuffer payload) {
        int payloadBytes = payload.remaining();
        int start = beginEntry(payloadBytes, lsn);
        buffer.put(payload);
        return finishEntry(format, start, payloadBytes, header.type(), header.partition(), lsn, header.hlc());
    }

    private int beginEntry(int payloadBytes, long lsn) {
        if (!hasSpaceFor(payloadBytes)) {
            Invariant.check(isEmpty(), "an entry larger than the batch buffer must be alone in its batch");
            buffer = ByteBuffer.allocateDirect(HEADER_BYTES + LogFormat.size(payloadBytes))
                    .position(HEADER_BYTES);
        }
        if (entries++ == 0) {
            firstLsn = lsn;
        }
        int start = buffer.position();
        buffer.position(start + LogFormat.HEADER_BYTES);
        return start;
    }

    private Header finishEntry(
            LogFormat format, int start, int payloadBytes, EntryType type, int partition, long lsn, long hlc) {
        Invariant.check(
                buffer.position() == start + LogFormat.HEADER_BYTES + payloadBytes,
                "the payload length must equal the declared length");
        return format.finishEntry(buffer, start, offset + start, type, partition, lsn, hlc);
    }

    /**
     * Writes the batch header and returns the encoded batch.
     *
     * @param durableLsn the highest LSN that is durable before this batch is written
     */
    ByteBuffer finish(LogFormat format, long durableLsn, long hlcFloor) {
        int end = buffer.position();
        buffer.position(LogFormat.HEADER_BYTES);
        ControlEntryType.putBatchHeader(buffer, new BatchHeader(durableLsn, hlcFloor, entries, end - HEADER_BYTES));
        format.finishEntry(buffer, 0, offset, ControlEntryType.BATCH_HEADER, 0, firstLsn, hlcFloor);
        return buffer.position(0).limit(end);
    }
}
