package io.kvcluster.node.repair;

import io.kvcluster.node.command.Limits;
import java.time.Duration;

/**
 * Intervals and limits of repair.
 *
 * @param tick interval between checks for due work
 * @param interval time between routine sessions of one pair of replicas
 * @param startSpread period after startup over which the first sessions are spread
 * @param retryAfter initial delay before a failed session is retried; doubles up to {@code retryMax}
 * @param coverLag a session covers only data older than this, so that in-flight client writes are not rejected and no
 *     in-flight read holds a response that predates a collected tombstone. Must be at least the longest request
 *     deadline plus twice the maximum clock offset
 * @param requestTimeout timeout of one request to a peer
 * @param bytesPerSecond per-loop limit on bytes sent and received for the sessions and hint replays that the loop
 *     initiates
 * @param scrubBytesPerSecond per-loop limit on disk reads during a scrub
 * @param window maximum number of in-flight requests per session or hint replay; a session may exceed it with small
 *     records
 * @param sliceRows number of keys read per loop task
 * @param hintWindow maximum age of a hint; an older hint is discarded in favour of a repair session
 * @param hintPage number of hints read per page
 */
public record RepairConfig(
        Duration tick,
        Duration interval,
        Duration startSpread,
        Duration retryAfter,
        Duration retryMax,
        Duration coverLag,
        Duration requestTimeout,
        long bytesPerSecond,
        long scrubBytesPerSecond,
        int window,
        int sliceRows,
        Duration hintWindow,
        int hintPage) {
    public RepairConfig {
        positive("tick", tick);
        positive("interval", interval);
        positive("retryAfter", retryAfter);
        positive("requestTimeout", requestTimeout);
        positive("hintWindow", hintWindow);
        require(!startSpread.isNegative(), "startSpread", startSpread, "zero or positive");
        require(!coverLag.isNegative(), "coverLag", coverLag, "zero or positive");
        require(retryMax.compareTo(retryAfter) >= 0, "retryMax", retryMax, "at least retryAfter");
        require(bytesPerSecond >= 1 << 10, "bytesPerSecond", bytesPerSecond, "at least 1024");
        require(scrubBytesPerSecond >= 1 << 10, "scrubBytesPerSecond", scrubBytesPerSecond, "at least 1024");
        require(window >= 1 && window <= 1_024, "window", window, "1..1024");
        require(sliceRows >= 1 && sliceRows <= 10_000, "sliceRows", sliceRows, "1..10000");
        require(hintPage >= 1 && hintPage <= 10_000, "hintPage", hintPage, "1..10000");
    }

    public static RepairConfig defaults() {
        return new RepairConfig(
                Duration.ofMillis(200),
                Duration.ofMinutes(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(1),
                Duration.ofMinutes(1),
                Duration.ofMillis(Limits.MAX_DEADLINE_MILLIS + 2 * Limits.MAX_CLOCK_OFFSET_MILLIS),
                Duration.ofSeconds(5),
                64L << 20,
                32L << 20,
                16,
                1_000,
                Duration.ofHours(3),
                256);
    }

    private static void positive(String field, Duration value) {
        require(value.compareTo(Duration.ZERO) > 0, field, value, "positive");
    }

    private static void require(boolean holds, String field, Object value, String rule) {
        if (!holds) {
            throw new IllegalArgumentException("repair." + field + " " + value + ": must be " + rule);
        }
    }
}
