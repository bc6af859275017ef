package io.kvcluster.comparison.watch;

import org.HdrHistogram.Histogram;

/** A cluster with the keys of the load and the watches of one {@link Case}. */
final class LoadedCluster {
    /**
     * The result of one round.
     *
     * @param seconds duration, including the lag
     * @param lagMillis time from the last acknowledgement until the watch on all keys had delivered every write
     */
    record Round(long writes, long events, double seconds, double cpuSeconds, double p99Millis, double lagMillis) {
        double perSecond() {
            return writes / seconds;
        }
    }

    private final Case watches;
    private final Cluster cluster;
    private final SaturatingWrites load;
    private final DeliveredVersions delivered = new DeliveredVersions(Keys.COUNT, Keys::index);
    private final long[] filled = new long[Keys.COUNT];
    private final IdleWatches idle;
    private final Store.Watch allKeys;

    LoadedCluster(Case watches, Cluster cluster) throws Exception {
        this.watches = watches;
        this.cluster = cluster;
        load = new SaturatingWrites(cluster);
        load.fill();
        for (int key = 0; key < Keys.COUNT; key++) {
            filled[key] = load.version(key);
        }
        idle = watches == Case.IDLE ? new IdleWatches(cluster) : null;
        allKeys = watches == Case.ALL ? cluster.watch("", delivered) : null;
    }

    Case watches() {
        return watches;
    }

    Cluster cluster() {
        return cluster;
    }

    /** Only for {@link Case#IDLE}. */
    IdleWatches idle() {
        return idle;
    }

    /** Only for {@link Case#ALL}. No round can run afterwards. */
    void closeWatchOnAllKeys() {
        allKeys.close();
    }

    /** Applies full load. The round lasts until the watch has caught up, so that deferred work is counted. */
    Round run(double seconds) {
        double cpuBefore = cluster.cpuSeconds();
        long eventsBefore = delivered.events();
        long start = System.nanoTime();
        Histogram micros = load.run(seconds);
        long acknowledged = System.nanoTime();
        if (allKeys != null) {
            awaitEvents();
        }
        long end = System.nanoTime();
        if (idle != null) {
            idle.checkOpen();
        }
        return new Round(
                micros.getTotalCount(),
                delivered.events() - eventsBefore,
                (end - start) / 1e9,
                cluster.cpuSeconds() - cpuBefore,
                micros.getValueAtPercentile(99) / 1e3,
                (end - acknowledged) / 1e6);
    }

    private void awaitEvents() {
        for (int key = 0; key < Keys.COUNT; key++) {
            if (load.version(key) != filled[key]) { // the fill preceded the watch
                delivered.await(key, load.version(key));
            }
        }
    }
}
