package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Three watchers of a prefix, and clients that write values with a TTL under it. The caller adds other traffic. The expiring keys are
 * separate from it, because the history checkers would report an expiry as a lost write.
 */
public final class WatchWorkload implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(8);
    /** Enough that the last write of many keys is early in a run, so that no later write hides a missed expiry. */
    private static final int EXPIRING_KEYS = 2_000;

    private static final Duration REOPEN_INTERVAL = Duration.ofSeconds(7);

    private final String prefix;
    private final String expiringPrefix;
    private final List<RecordingWatcher> watchers;
    private final Traffic expiring;

    /** Returns when every watcher has listed the prefix. */
    public WatchWorkload(Cluster cluster, String prefix) {
        this.prefix = prefix;
        this.expiringPrefix = prefix + "expiring";
        this.watchers = List.of(
                RecordingWatcher.continuous("continuous 1", cluster.connect(), prefix),
                RecordingWatcher.continuous("continuous 2", cluster.connect(), prefix),
                RecordingWatcher.intermittent("intermittent", cluster.connect(), prefix, REOPEN_INTERVAL));
        for (RecordingWatcher watcher : watchers) {
            await().atMost(cluster.target().patience())
                    .pollInterval(Cluster.POLL)
                    .untilAsserted(() -> {
                        WatchLog log = watcher.log();
                        assertThat(log.count(Received.Synced.class))
                                .as("synced events of %s (errors: %s %s)", log.name(), log.reconnects(), log.failure())
                                .isPositive();
                    });
        }
        this.expiring = Traffic.start(
                cluster,
                new TrafficPlan(
                                expiringPrefix,
                                2,
                                EXPIRING_KEYS,
                                Duration.ofMillis(80),
                                Level.QUORUM,
                                Duration.ofSeconds(5),
                                100,
                                10)
                        .mixedWith(Level.ONE, Level.EVENTUAL, Level.STRONG)
                        .withTtl(TTL));
    }

    private List<WatchLog> logs() {
        return watchers.stream().map(RecordingWatcher::log).toList();
    }

    public void stopWriting() {
        expiring.close();
    }

    /**
     * Waits until all values with a TTL have expired and every cache equals the store. Returns the last state even if the limit expires.
     *
     * @param otherWrites the histories of all other clients under the prefix, which must have stopped
     */
    public WatchRun finish(KvClient client, List<History> otherWrites, Duration limit) {
        List<History> writes = new ArrayList<>(otherWrites);
        writes.add(expiring.stop().history());
        await("all values with a TTL have expired")
                .atMost(limit)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> StoreContents.read(client, expiringPrefix).isEmpty());
        // Read only once: a quorum read can repair a replica, and that would trigger the event that a watcher had
        // missed.
        Map<String, Versioned> store = StoreContents.read(client, prefix);
        try {
            return await().atMost(limit)
                    .pollInterval(Duration.ofMillis(500))
                    .until(
                            () -> new WatchRun(logs(), store, writes),
                            run -> new WatchChecker(run).staleCaches().isEmpty());
        } catch (ConditionTimeoutException _) {
            return new WatchRun(logs(), store, writes);
        }
    }

    @Override
    public void close() {
        watchers.forEach(RecordingWatcher::close);
        expiring.close();
    }
}
