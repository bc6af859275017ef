package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Target;
import java.util.Locale;
import java.util.Map;

/** The clusters of the recovery drills. Every member holds every key, and durability is {@code Periodic} with the longest interval. */
enum DrillCluster {
    RF3(3, false),
    SINGLE_LEADER(3, true),
    RF1(1, false),
    RF2(2, false),
    RF5(5, false);

    private static final int PARTITIONS = 8;
    private static final int FSYNC_INTERVAL_MILLIS = 10_000;

    private final int replicas;
    private final boolean singleLeader;

    DrillCluster(int replicas, boolean singleLeader) {
        this.replicas = replicas;
        this.singleLeader = singleLeader;
    }

    int replicas() {
        return replicas;
    }

    boolean isSingleLeader() {
        return singleLeader;
    }

    int majority() {
        return replicas / 2 + 1;
    }

    /** The number of replicas that hold a Raft entry when it is acknowledged. */
    int raftWriteQuorum() {
        return singleLeader ? 1 : majority();
    }

    String label() {
        return singleLeader ? "single leader, write quorum 1 of 3" : "replication factor " + replicas;
    }

    String clusterName() {
        return "drill-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Spec spec(Target target) {
        Spec spec = Spec.of(target)
                .without("topology")
                .with("replicas", replicas)
                .with("replicationFactor", replicas)
                .with("partitions", PARTITIONS)
                .with("durability", "Periodic")
                .with("fsyncIntervalMillis", FSYNC_INTERVAL_MILLIS);
        return singleLeader ? spec.with("mode", "SingleLeader").with("quorums", Map.of("write", 1)) : spec;
    }
}
