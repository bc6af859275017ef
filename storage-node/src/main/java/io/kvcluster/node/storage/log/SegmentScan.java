package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.log.LogEntry.Head;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds all valid entries in a segment. After corrupt bytes, it tries every 8-byte boundary for the next entry. Reads
 * through a window, so that the segment does not have to fit on the heap.
 */
final class SegmentScan {
    /** Receives the scan results in file order. */
    interface Visitor {
        /**
         * Receives a valid entry. The buffer is valid only during the call, unless the scan is {@link
         * SegmentScan#inSlices in slices}.
         *
         * @param payloadAt position of the payload in {@code buffer}
         */
        void found(Head head, ByteBuffer buffer, int payloadAt) throws IOException;

        /** Receives a byte range that is neither an entry nor all zeros. */
        void invalid(int from, int to);
    }

    private static final int WINDOW = 1 << 20;

    private final DiskFile file;
    private final LogFormat format;
    private final int end;
    /**
     * Whether each call of {@link #next} uses its own window, which stays valid until it is passed to {@link
     * #free(ByteBuffer)}.
     */
    private final boolean slices;
    /** Windows available for reuse. */
    private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();

    private final int windowBytes;
    private ByteBuffer window;
    private int windowAt;
    private int at = SegmentHeader.BYTES;
    private int invalidFrom = -1;

    /** @param end number of valid bytes in the segment */
    SegmentScan(DiskFile file, LogFormat format, int end) throws IOException {
        this(file, format, end, WINDOW, false);
    }

    /**
     * Creates a scan in which all entries of one {@link #next} call share one {@link #window()} of about {@code bytes}
     * bytes.
     */
    static SegmentScan inSlices(DiskFile file, LogFormat format, int end, int bytes) throws IOException {
        return new SegmentScan(file, format, end, bytes, true);
    }

    private SegmentScan(DiskFile file, LogFormat format, int end, int window, boolean slices) throws IOException {
        this.slices = slices;
        this.file = file;
        this.format = format;
        this.end = (int) Math.min(end, file.length());
        this.windowBytes = Math.min(window, this.end);
        this.window = ByteBuffer.allocate(slices ? 0 : windowBytes).limit(0);
    }

    void run(Visitor visitor) throws IOException {
        while (next(Integer.MAX_VALUE, visitor)) {}
    }

    /** Returns the window that the last call of {@link #next} filled. */
    ByteBuffer window() {
        return window;
    }

    /** Releases a window for reuse. Thread-safe. */
    void free(ByteBuffer read) {
        if (read.capacity() == windowBytes) { // other sizes were allocated for a single large entry
            free.add(read);
        }
    }

    /** Scans about {@code bytes} more bytes. Returns false at the end of the segment. */
    boolean next(int bytes, Visitor visitor) throws IOException {
        int stop = (int) Math.min(end, (long) at + bytes);
        if (slices) {
            ByteBuffer unused = free.poll();
            window = unused == null ? ByteBuffer.allocate(windowBytes) : unused;
            window.limit(0);
        }
        int first = at;
        while (at < stop && at + LogFormat.HEADER <= end) {
            if (slices && at > first && !isWholeInWindow()) {
                return true;
            }
            Head head = read(at);
            if (head == null) {
                invalidFrom = invalidFrom < 0 && !zeroAt(at) ? at : invalidFrom;
                at += LogFormat.ALIGN;
                continue;
            }
            if (invalidFrom >= 0) {
                visitor.invalid(invalidFrom, at);
                invalidFrom = -1;
            }
            visitor.found(head, window, at - windowAt + LogFormat.HEADER);
            at += LogFormat.pad(head.at().length());
        }
        if (at + LogFormat.HEADER <= end) {
            return true;
        }
        if (invalidFrom >= 0) {
            visitor.invalid(invalidFrom, end);
            invalidFrom = -1;
        }
        return false;
    }

    private @Nullable Head read(int at) throws IOException {
        show(at, LogFormat.HEADER);
        int length = format.claimedLength(window, at - windowAt);
        if (length < 0 || length > end - at) {
            return null;
        }
        show(at, length);
        return format.read(window, at - windowAt, at, length);
    }

    /** Returns true if the bytes at the current position can be examined without moving the window. */
    private boolean isWholeInWindow() {
        int left = windowAt + window.limit() - at;
        return left >= LogFormat.HEADER && left >= format.claimedLength(window, at - windowAt);
    }

    private boolean zeroAt(int at) {
        return window.getLong(at - windowAt) == 0;
    }

    /** Loads the byte range into the window if necessary. */
    private void show(int at, int length) throws IOException {
        if (at >= windowAt && at + length <= windowAt + window.limit()) {
            return;
        }
        if (length > window.capacity()) {
            window = ByteBuffer.allocate(length);
        }
        window.clear().limit(Math.min(window.capacity(), end - at));
        windowAt = at;
        file.read(window, at);
        window.flip();
        if (window.limit() < length) {
            throw new IOException("the segment file was truncated while it was read");
        }
    }
}
