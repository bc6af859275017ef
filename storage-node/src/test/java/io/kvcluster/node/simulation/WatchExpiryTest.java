package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.feed.FeedSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An expiry writes no record, but a watch reports it. */
class WatchExpiryTest {
    private static final int TTL_MILLIS = 2_000;

    @ParameterizedTest
    @EnumSource(names = {"ALL", "STRONG"})
    void aDeliveredValueExpiresOnTime(ConsistencyLevel level) {
        WatchScript cluster = new WatchScript();
        cluster.electLeader();
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);

        long version = cluster.putWithTtl(cluster.key, "value", TTL_MILLIS, level);
        cluster.runForMillis(TTL_MILLIS - 100);
        assertThat(watch.cache()).containsOnlyKeys(cluster.key);
        cluster.runForMillis(200);

        assertExpired(watch, cluster.key, version, level);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALL", "STRONG"})
    void aValueFromBeforeTheWatchExpires(ConsistencyLevel level) {
        WatchScript cluster = new WatchScript();
        long version = cluster.putWithTtl(cluster.key, "value", TTL_MILLIS, level);

        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        cluster.runForMillis(TTL_MILLIS);

        assertExpired(watch, cluster.key, version, level);
    }

    @Test
    void anOverwrittenValueDoesNotExpire() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);

        cluster.putWithTtl(cluster.key, "temporary", TTL_MILLIS, ConsistencyLevel.ALL);
        cluster.runForMillis(100);
        cluster.put(cluster.key, "permanent");
        cluster.runForMillis(2 * TTL_MILLIS);

        assertThat(watch.values()).containsExactly("temporary", "permanent");
        assertThat(watch.events(WatchEvent.Delete.class)).isEmpty();
    }

    @ParameterizedTest(name = "{0}, resumed after {1} ms")
    @CsvSource({"ALL, 0", "ALL, 10000", "STRONG, 0", "STRONG, 10000"})
    void aResumedWatchReportsTheExpiry(ConsistencyLevel level, int pauseMillis) {
        WatchScript cluster = new WatchScript();
        long version = cluster.putWithTtl(cluster.key, "value", TTL_MILLIS, level);
        String token = tokenAfterList(cluster);

        cluster.runForMillis(pauseMillis);
        WatchProbe watch = cluster.resume(WatchScript.PREFIX, token);
        cluster.runForMillis(TTL_MILLIS + 100);

        assertExpired(watch, cluster.key, version, level);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALL", "STRONG"})
    void aResumedWatchReportsAnExpiredValueThatWasCollected(ConsistencyLevel level) {
        WatchScript cluster = new WatchScript();
        cluster.putWithTtl(cluster.key, "value", TTL_MILLIS, level);
        String token = tokenAfterList(cluster);
        cluster.runForMillis(TTL_MILLIS);
        cluster.raiseWatermark();
        cluster.runForMillis(3_000); // the leader releases a Raft-owned key
        cluster.collect(cluster.key);

        WatchProbe watch = cluster.resume(WatchScript.PREFIX, token);
        watch.awaitSynced();

        assertThat(watch.events(WatchEvent.Delete.class))
                .isNotEmpty()
                .containsOnly(new WatchEvent.Delete(cluster.key, 0));
    }

    @Test
    void scansFindTheExpiriesForWhichNoTimerFits() {
        FeedSettings usual = FeedSettings.DEFAULT;
        // Timers get a tenth of the memory, which is enough for about 20.
        WatchScript cluster = new WatchScript(WatchScript.settings(usual.journalBytes(), 40_000, usual.maxPageBytes()));
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        long scans = cluster.report(cluster.observer).scans();
        List<Key> keys = cluster.keys(50);
        keys.forEach(key -> cluster.putWithTtl(key, "value", TTL_MILLIS, ConsistencyLevel.ALL));
        cluster.runForMillis(500);
        assertThat(watch.cache()).containsOnlyKeys(keys);

        cluster.runForMillis(TTL_MILLIS + 2_000);

        assertThat(watch.cache()).isEmpty();
        assertThat(cluster.report(cluster.observer).scans()).isGreaterThan(scans);
    }

    /** A Raft leader commits a tombstone when it reads an expired value, so that event has a later version. */
    private static void assertExpired(WatchProbe watch, Key key, long version, ConsistencyLevel level) {
        assertThat(watch.events(WatchEvent.Delete.class)).singleElement().satisfies(delete -> {
            assertThat(delete.key()).isEqualTo(key);
            if (level == ConsistencyLevel.STRONG) {
                assertThat(delete.version()).isGreaterThan(version);
            } else {
                assertThat(delete.version()).isEqualTo(version);
            }
        });
    }

    private static String tokenAfterList(WatchScript cluster) {
        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        assertThat(watch.awaitSynced()).containsOnlyKeys(cluster.key);
        return watch.cancel();
    }
}
