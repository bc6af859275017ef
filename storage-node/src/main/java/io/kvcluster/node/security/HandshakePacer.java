package io.kvcluster.node.security;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Starts the TLS handshakes of one event loop in order of arrival, and pauses between them. The loop also sends Raft
 * heartbeats, which hundreds of simultaneous handshakes would delay for seconds. Confined to the loop.
 */
public final class HandshakePacer {
    /** A waiting connection holds the buffer of its first read, which has 2 KiB. */
    static final int MAX_WAITING = 4_096;

    /** The first step, which this class times, is about a third of the cost of a new connection. */
    private static final int PAUSE_FACTOR = 9;

    /** Keeps a single slow step, such as the first one of the process, from delaying other clients for long. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Loop loop;
    private final Clock clock;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean pausing;

    HandshakePacer(Loop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** Returns a scheduler that must be called on one of the loops. */
    public static TlsDetection.Handshakes onEach(List<Loop> loops, Clock clock) {
        List<HandshakePacer> pacers =
                loops.stream().map(loop -> new HandshakePacer(loop, clock)).toList();
        return start -> pacers.stream()
                .filter(pacer -> pacer.loop.isCurrent())
                .findFirst()
                .orElseThrow()
                .offer(start);
    }

    /** Returns false if too many connections are waiting. */
    boolean offer(Runnable start) {
        if (waiting.size() == MAX_WAITING) {
            return false;
        }
        waiting.add(start);
        if (!pausing) {
            startNext();
        }
        return true;
    }

    private void startNext() {
        Runnable start = waiting.poll();
        pausing = start != null;
        if (start != null) {
            long before = clock.nanos();
            start.run();
            loop.schedule(Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (clock.nanos() - before)), this::startNext);
        }
    }
}
