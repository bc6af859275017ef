package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Head;
import io.kvcluster.node.storage.log.LogMark.GroupHead;
import java.nio.ByteBuffer;

/** Encodes one commit batch in its on-disk layout: the batch header, followed by the entries. */
final class GroupBuffer {
    static final int HEAD_BYTES = LogFormat.size(LogMark.GROUP_BYTES);

    private final int usualCapacity;
    private ByteBuffer buffer;
    private int offset;
    private int entries;
    private long firstLsn;

    GroupBuffer(int usualCapacity) {
        this.usualCapacity = usualCapacity;
        this.buffer = ByteBuffer.allocateDirect(usualCapacity);
    }

    void begin(int segmentOffset) {
        offset = segmentOffset;
        entries = 0;
        if (buffer.capacity() > usualCapacity) {
            buffer = ByteBuffer.allocateDirect(usualCapacity);
        }
        buffer.clear().position(HEAD_BYTES);
    }

    boolean isEmpty() {
        return entries == 0;
    }

    /** Returns the current size of the batch, including its header. */
    int bytes() {
        return buffer.position();
    }

    /** Returns true if the entry fits without growing the buffer. */
    boolean hasRoomFor(int payloadBytes) {
        return buffer.remaining() >= LogFormat.size(payloadBytes);
    }

    Head add(LogFormat format, LogEntry entry, long lsn) {
        int payloadBytes = entry.payloadBytes();
        int start = begin(payloadBytes, lsn);
        entry.putPayload(buffer);
        return end(format, start, payloadBytes, entry.type(), entry.partition(), lsn, entry.hlc());
    }

    /** Adds a copy of an entry from another segment. */
    Head add(LogFormat format, Head head, long lsn, ByteBuffer payload) {
        int payloadBytes = payload.remaining();
        int start = begin(payloadBytes, lsn);
        buffer.put(payload);
        return end(format, start, payloadBytes, head.type(), head.partition(), lsn, head.hlc());
    }

    private int begin(int payloadBytes, long lsn) {
        if (!hasRoomFor(payloadBytes)) {
            Invariant.check(isEmpty(), "an entry larger than the batch buffer must be alone in its batch");
            buffer = ByteBuffer.allocateDirect(HEAD_BYTES + LogFormat.size(payloadBytes))
                    .position(HEAD_BYTES);
        }
        if (entries++ == 0) {
            firstLsn = lsn;
        }
        int start = buffer.position();
        buffer.position(start + LogFormat.HEADER);
        return start;
    }

    private Head end(LogFormat format, int start, int payloadBytes, EntryType type, int partition, long lsn, long hlc) {
        Invariant.check(
                buffer.position() == start + LogFormat.HEADER + payloadBytes,
                "the payload length must equal the declared length");
        return format.close(buffer, start, offset + start, type, partition, lsn, hlc);
    }

    /**
     * Writes the batch header and returns the encoded batch.
     *
     * @param durableLsn the highest LSN that is durable before this batch is written
     */
    ByteBuffer finish(LogFormat format, long durableLsn, long hlcFloor) {
        int end = buffer.position();
        buffer.position(LogFormat.HEADER);
        LogMark.putGroup(buffer, new GroupHead(durableLsn, hlcFloor, entries, end - HEAD_BYTES));
        format.close(buffer, 0, offset, LogMark.GROUP, 0, firstLsn, hlcFloor);
        return buffer.position(0).limit(end);
    }
}
