package io.kvcluster.e2e.traffic;

import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The load of one traffic run.
 *
 * @param prefix the key prefix; runs must not share keys, because a history contains only its own writes
 * @param clients the number of clients, each with at most one operation in flight
 * @param keys the number of keys that the clients share
 * @param pace the interval between the starts of a client's operations; a late operation starts immediately
 * @param timeout the timeout of one operation, including retries
 * @param writePercent the percentage of operations that are puts or deletes
 * @param deletePercent the percentage of operations that are deletes, included in {@code writePercent}
 * @param replacePercent the percentage of puts that read the key and, if it exists, replace it by compare-and-set
 * @param otherLevels further levels, each used as often as {@code level}
 * @param ttl the TTL of every put, or zero for none; the history checkers do not model expiry
 * @param allSizes whether values range from 0 bytes to 1 MiB, instead of a few bytes
 * @param retries whether writes are resent: with an idempotency key at strong, and otherwise at least once
 */
public record TrafficPlan(
        String prefix,
        int clients,
        int keys,
        Duration pace,
        Level level,
        Duration timeout,
        int writePercent,
        int deletePercent,
        int replacePercent,
        List<Level> otherLevels,
        Duration ttl,
        boolean allSizes,
        boolean retries) {
    public TrafficPlan {
        otherLevels = List.copyOf(otherLevels);
    }

    public TrafficPlan(
            String prefix,
            int clients,
            int keys,
            Duration pace,
            Level level,
            Duration timeout,
            int writePercent,
            int deletePercent) {
        this(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                0,
                List.of(),
                Duration.ZERO,
                false,
                false);
    }

    /** Twelve clients on 64 keys at quorum, with 800 operations per second in total. */
    public static TrafficPlan hot(String prefix) {
        return new TrafficPlan(prefix, 12, 64, Duration.ofMillis(15), Level.QUORUM, Duration.ofSeconds(5), 50, 5);
    }

    /** Six clients at quorum, with 120 operations per second in total: enough to detect an interruption of 50 ms. */
    public static TrafficPlan steady(String prefix) {
        return new TrafficPlan(prefix, 6, 60, Duration.ofMillis(50), Level.QUORUM, Duration.ofSeconds(5), 50, 0);
    }

    /** Returns a plan in which this percentage of puts use compare-and-set. */
    public TrafficPlan withCompareAndSet(int percent) {
        return new TrafficPlan(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                percent,
                otherLevels,
                ttl,
                allSizes,
                retries);
    }

    /** Returns a plan that also uses these levels on the same keys. */
    public TrafficPlan mixedWith(Level... levels) {
        return new TrafficPlan(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                replacePercent,
                List.of(levels),
                ttl,
                allSizes,
                retries);
    }

    /** Returns a plan whose values expire. */
    public TrafficPlan withTtl(Duration newTtl) {
        return new TrafficPlan(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                replacePercent,
                otherLevels,
                newTtl,
                allSizes,
                retries);
    }

    public TrafficPlan withAllSizes() {
        return new TrafficPlan(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                replacePercent,
                otherLevels,
                ttl,
                true,
                retries);
    }

    public TrafficPlan withRetries() {
        return new TrafficPlan(
                prefix,
                clients,
                keys,
                pace,
                level,
                timeout,
                writePercent,
                deletePercent,
                replacePercent,
                otherLevels,
                ttl,
                allSizes,
                true);
    }

    /** The options of an operation at this level. */
    RequestOptions options(Level chosen) {
        RequestOptions options = RequestOptions.DEFAULT.at(chosen).within(timeout);
        if (!retries) {
            return options;
        }
        return chosen == Level.STRONG ? options.idempotent() : options.atLeastOnce();
    }

    public List<String> allKeys() {
        return IntStream.range(0, keys).mapToObj(i -> prefix + "-" + i).toList();
    }
}
