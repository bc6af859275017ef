package io.kvcluster.operator.backup;

import io.kvcluster.operator.nodeadmin.CallResult;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes to replace damaged chains. The request is repeated for a while, because a node forgets it when it
 * restarts, and a partition's archiver can change.
 */
final class Renewal {
    static final Duration REPEAT_EVERY = Duration.ofSeconds(30);
    static final Duration REPEAT_FOR = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    private final ClusterKey cluster;
    private final NodeAdmin nodes;
    private final Set<Integer> partitions = new TreeSet<>();
    private Instant found = Instant.EPOCH;
    private Instant sent = Instant.EPOCH;

    Renewal(ClusterKey cluster, NodeAdmin nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    /** @param damaged the affected partitions; empty if they are unknown, which renews all */
    void start(Source.Ready source, List<Integer> damaged, Instant now) {
        if (!now.isBefore(found.plus(REPEAT_FOR))) {
            partitions.clear();
        }
        partitions.addAll(
                damaged.isEmpty()
                        ? IntStream.range(0, source.partitions()).boxed().toList()
                        : damaged);
        found = now;
        LOG.warn("event=snapshots-renewed cluster={} partitions={}", cluster, partitions.size());
        send(source, now);
    }

    boolean isDue(Instant now) {
        return now.isBefore(found.plus(REPEAT_FOR)) && !now.isBefore(sent.plus(REPEAT_EVERY));
    }

    void send(Source.Ready source, Instant now) {
        sent = now;
        RenewSnapshotsRequest request = RenewSnapshotsRequest.newBuilder()
                .addAllPartitions(partitions)
                .setDamagedBeforeMillis(found.toEpochMilli())
                .build();
        for (NodeTarget node : source.nodes()) {
            if (nodes.backupService(node).renewSnapshots(request) instanceof CallResult.Failed<?>(String why)) {
                LOG.info("event=snapshots-not-renewed cluster={} pod={} why=\"{}\"", cluster, node.pod(), why);
            }
        }
    }
}
