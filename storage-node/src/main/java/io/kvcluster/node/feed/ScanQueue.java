package io.kvcluster.node.feed;

import io.kvcluster.node.seams.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits the scan pages that one loop's feeds request at a time, and holds them back while there is no memory for their keys.
 * Confined to that loop.
 */
final class ScanQueue {
    private static final int MAX_PAGES = 16;
    private static final long MEMORY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Loop loop;
    private final BooleanSupplier hasMemory;

    /** At most {@link ScanScheduler#MAX_SCANS} per feed. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int pages;
    private boolean starting;
    private boolean awaitsMemory;

    ScanQueue(Loop loop, BooleanSupplier hasMemory) {
        this.loop = loop;
        this.hasMemory = hasMemory;
    }

    /** Runs the request now or later. It must be followed by {@link #onPageReceived}. */
    void add(Runnable request) {
        waiting.add(request);
        startRequests();
    }

    void onPageReceived() {
        pages--;
        startRequests();
    }

    private void startRequests() {
        if (starting) {
            return;
        }
        starting = true;
        while (pages < MAX_PAGES && !waiting.isEmpty() && hasMemory.getAsBoolean()) {
            pages++;
            waiting.remove().run();
        }
        starting = false;
        if (pages == 0 && !waiting.isEmpty() && !awaitsMemory) {
            awaitsMemory = true;
            loop.schedule(MEMORY_POLL_NANOS, () -> {
                awaitsMemory = false;
                startRequests();
            });
        }
    }
}
