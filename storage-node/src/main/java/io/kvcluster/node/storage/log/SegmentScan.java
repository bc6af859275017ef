package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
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
        void onEntry(Header header, ByteBuffer buffer, int payloadAt) throws IOException;

        /** Receives a byte range that is neither an entry nor all zeros. */
        void onCorruptRange(int from, int to);
    }

    private static final int WINDOW = 1 << 20;
    private static final byte[] ZEROS = new byte[16 << 10];

    private final DiskFile file;
    private final LogFormat format;
    private final int end;
    /**
     * Whether each call of {@link #next} uses its own window, which stays valid until it is passed to {@link
     * #releaseWindow(ByteBuffer)}.
     */
    private final boolean slices;
    /** Windows available for reuse. */
    private final Queue<ByteBuffer> freeWindows = new ConcurrentLinkedQueue<>();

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
    void releaseWindow(ByteBuffer read) {
        if (read.capacity() == windowBytes) { // other sizes were allocated for a single large entry
            freeWindows.add(read);
        }
    }

    /** Scans about {@code bytes} more bytes. Returns false at the end of the segment. */
    boolean next(int bytes, Visitor visitor) throws IOException {
        int stop = (int) Math.min(end, (long) at + bytes);
        if (slices) {
            ByteBuffer unused = freeWindows.poll();
            window = unused == null ? ByteBuffer.allocate(windowBytes) : unused;
            window.limit(0);
        }
        int first = at;
        while (at < stop && at + LogFormat.HEADER_BYTES <= end) {
            if (slices && at > first && !fitsInWindow()) {
                return true;
            }
            Header head = read(at);
            if (head == null) {
                if (zeroAt(at)) {
                    at += skippableZeros();
                } else {
                    invalidFrom = invalidFrom < 0 ? at : invalidFrom;
                    at += LogFormat.ALIGN;
                }
                continue;
            }
            if (invalidFrom >= 0) {
                visitor.onCorruptRange(invalidFrom, at);
                invalidFrom = -1;
            }
            visitor.onEntry(head, window, at - windowAt + LogFormat.HEADER_BYTES);
            at += LogFormat.pad(head.at().length());
        }
        if (at + LogFormat.HEADER_BYTES <= end) {
            return true;
        }
        if (invalidFrom >= 0) {
            visitor.onCorruptRange(invalidFrom, end);
            invalidFrom = -1;
        }
        return false;
    }

    private @Nullable Header read(int at) throws IOException {
        loadWindow(at, LogFormat.HEADER_BYTES);
        int length = format.claimedLength(window, at - windowAt);
        if (length < 0 || length > end - at) {
            return null;
        }
        loadWindow(at, length);
        return format.verifyHeader(window, at - windowAt, at, length);
    }

    /** Returns true if the bytes at the current position can be examined without moving the window. */
    private boolean fitsInWindow() {
        int left = windowAt + window.limit() - at;
        return left >= LogFormat.HEADER_BYTES && left >= format.claimedLength(window, at - windowAt);
    }

    private boolean zeroAt(int at) {
        return window.getLong(at - windowAt) == 0;
    }

    /**
     * Returns the distance to the next boundary at which a header might not be all zeros. After a crash, most of the last
     * segment is zeros, and a JVM that has just started would be slow to try each boundary.
     */
    private int skippableZeros() {
        int from = at - windowAt;
        int length = Math.min(ZEROS.length, window.limit() - from);
        int mismatch = Arrays.mismatch(window.array(), from, from + length, ZEROS, 0, length);
        int zeros = mismatch < 0 ? length : mismatch;
        return LogFormat.ALIGN * (1 + Math.max(0, zeros - LogFormat.HEADER_BYTES) / LogFormat.ALIGN);
    }

    /** Loads the byte range into the window if necessary. */
    private void loadWindow(int at, int length) throws IOException {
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
