package io.kvcluster.comparison.watch;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;

/** Watches on one node, each on its own prefix, which the load does not write. They stay open until the JVM exits. */
final class IdleWatches {
    static final int COUNT = 1_000;
    static final int CONNECTIONS = 10;

    private final Cluster cluster;
    private final DeliveredVersions delivered =
            new DeliveredVersions(COUNT, key -> Integer.parseInt(key.split("/")[1]));
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final double openSeconds;

    /** Opens all watches at once and waits until they are synced. */
    IdleWatches(Cluster cluster) throws Exception {
        this.cluster = cluster;
        long start = System.nanoTime();
        for (int i = 0; i < CONNECTIONS; i++) {
            channels.add(cluster.connect());
        }
        List<WatchStream> streams = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            streams.add(WatchStream.open(channels.get(i % CONNECTIONS), prefix(i), delivered));
        }
        for (WatchStream stream : streams) {
            stream.awaitSynced();
        }
        openSeconds = (System.nanoTime() - start) / 1e9;
    }

    double openSeconds() {
        return openSeconds;
    }

    void checkOpen() {
        delivered.checkOpen();
    }

    /** Writes a key under each prefix, and throws unless every watch delivers its key. */
    void checkDelivery() {
        long[] versions = new long[COUNT];
        for (int i = 0; i < COUNT; i++) {
            versions[i] = cluster.put(prefix(i) + "key").join();
        }
        for (int i = 0; i < COUNT; i++) {
            delivered.await(i, versions[i]);
        }
    }

    private static String prefix(int watch) {
        return "idle/" + watch + "/";
    }
}
