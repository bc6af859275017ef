package io.kvcluster.node.repair;

import java.time.Duration;

final class RepairConfigs {
    /**
     * Runs a repair session only if replicas are known to differ or the last session was long ago. A session covers
     * writes that are at least one second old.
     */
    static final RepairConfig QUICK = with(Duration.ofMinutes(10), Duration.ofHours(3));

    private RepairConfigs() {}

    static RepairConfig with(Duration interval, Duration hintWindow) {
        return of(interval, hintWindow, 64L << 20, 64L << 20);
    }

    static RepairConfig scrubbing(long bytesPerSecond) {
        return of(Duration.ofMinutes(10), Duration.ofHours(3), 64L << 20, bytesPerSecond);
    }

    /** Limits repair sessions and hint delivery to the given rate. */
    static RepairConfig slow(long bytesPerSecond) {
        return of(Duration.ofMinutes(10), Duration.ofHours(3), bytesPerSecond, 64L << 20);
    }

    private static RepairConfig of(
            Duration interval, Duration hintWindow, long bytesPerSecond, long scrubBytesPerSecond) {
        return new RepairConfig(
                Duration.ofMillis(100),
                interval,
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofSeconds(4),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                bytesPerSecond,
                scrubBytesPerSecond,
                16,
                500,
                hintWindow,
                64);
    }
}
