package io.kvcluster.node.replica;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits the bytes of large reads in flight for one loop. Reader threads are faster than the loop, so their results
 * would otherwise fill a small heap. Confined to its loop.
 */
final class LargeReads {
    private static final int LARGE = 64 * 1024;
    private static final long MAX_BYTES = 4L * 1024 * 1024;

    private record Waiting(long bytes, Runnable read) {}

    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long inFlightBytes;
    private boolean starting;

    /** Runs {@code read} now or later. The caller must follow with {@link #ended} and the same size. */
    void start(long bytes, Runnable read) {
        if (bytes <= LARGE) {
            read.run();
        } else {
            waiting.add(new Waiting(bytes, read));
            startNext();
        }
    }

    void ended(long bytes) {
        if (bytes > LARGE) {
            inFlightBytes -= bytes;
            startNext();
        }
    }

    /** Guards against recursion, because a read may complete synchronously. */
    private void startNext() {
        if (starting) {
            return;
        }
        starting = true;
        while (!waiting.isEmpty()
                && (inFlightBytes == 0 || inFlightBytes + waiting.peek().bytes() <= MAX_BYTES)) {
            Waiting next = waiting.remove();
            inFlightBytes += next.bytes();
            next.read().run();
        }
        starting = false;
    }
}
