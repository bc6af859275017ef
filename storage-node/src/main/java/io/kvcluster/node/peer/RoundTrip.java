package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.Heartbeat;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Measures the round-trip time to one peer, once per heartbeat (ADR 37). The samples involve neither the disk nor a request
 * handler, and do not depend on other traffic. Peer loop only, except where noted.
 */
final class RoundTrip {
    /** The estimate is the minimum of this many samples, because pauses and queues only ever lengthen a sample. */
    private static final int WINDOW = 8;

    private static final long MAX_SAMPLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long[] samples = new long[WINDOW];
    private int nextSample;
    private volatile long estimateNanos;
    private volatile long queueingNanos;

    /** The send time of the peer's latest heartbeat, on the peer's clock; 0 for none. */
    private long peerSentNanos;

    private long receivedNanos;
    private long lastEchoNanos;

    /** Returns 0 before the first sample. Thread-safe. */
    long nanos() {
        return estimateNanos;
    }

    /** See {@link Peers#queueingDelayNanos}. Thread-safe. */
    long queueingNanos() {
        return queueingNanos;
    }

    /** A new link may lead to a new process, whose monotonic clock is unrelated to the previous one. */
    void onNewLink() {
        peerSentNanos = 0;
    }

    /** Adds the send time, and the echo of the peer's latest heartbeat. */
    void addTimes(Heartbeat.Builder heartbeat, long nowNanos) {
        heartbeat.setSentNanos(nowNanos);
        if (peerSentNanos != 0) {
            heartbeat.setEchoNanos(peerSentNanos).setEchoDelayNanos(nowNanos - receivedNanos);
        }
    }

    void onHeartbeat(Heartbeat heartbeat, long nowNanos) {
        peerSentNanos = heartbeat.getSentNanos();
        receivedNanos = nowNanos;
        // The heartbeats that queue up while this node is paused all have the same echo, and must not fill the window.
        if (heartbeat.getEchoNanos() != 0 && heartbeat.getEchoNanos() != lastEchoNanos) {
            lastEchoNanos = heartbeat.getEchoNanos();
            add(nowNanos - heartbeat.getEchoNanos() - heartbeat.getEchoDelayNanos());
        }
    }

    private void add(long sampleNanos) {
        if (sampleNanos <= 0 || sampleNanos > MAX_SAMPLE_NANOS) {
            return;
        }
        samples[nextSample] = sampleNanos;
        nextSample = (nextSample + 1) % WINDOW;
        long[] sorted =
                Arrays.stream(samples).filter(sample -> sample > 0).sorted().toArray();
        estimateNanos = sorted[0];
        // The longest sample is ignored, because a single pause does not predict further delays.
        queueingNanos = sorted[Math.max(0, sorted.length - 2)] - sorted[0];
    }
}
