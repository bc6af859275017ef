package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.ring.Ring;
import java.util.List;

/**
 * Level strong, and every operation of a key that the partition's group decides on. A read of a key that no group was ever asked for is
 * served by quorums, whose register is linearizable too.
 */
final class StrongProtocol implements Protocol {
    private final Replication.Node node;
    private final GroupLeaders groups;
    private final List<PartitionReplica> replicas;
    private final Protocol quorums;

    /** @param replicas by partition */
    StrongProtocol(Replication.Node node, GroupLeaders groups, List<PartitionReplica> replicas, Protocol quorums) {
        this.replicas = replicas;
        this.node = node;
        this.groups = groups;
        this.quorums = quorums;
    }

    @Override
    public void serve(Execution execution, Ring ring) {
        boolean read = execution.command() instanceof Command.Get;
        String unable = groups.missing();
        boolean ofQuorums =
                (read || unable != null) && !execution.isForLeader() && !execution.isOwned() && isOfQuorums(execution);
        String missing = ofQuorums ? unable : null;
        boolean asked = execution.command().request().level() != null
                || execution.command().request().condition() != null;
        if (missing != null && !asked) {
            quorums.serve(execution, ring); // the cluster's default: linearizable too, as long as no group has begun
        } else if (missing != null) {
            execution.end(new Outcome.NotApplied(
                    Reason.NOT_BUILT,
                    true,
                    "level strong is served once every member of the cluster knows it: " + missing
                            + "; quorum is the strongest level until then"));
        } else if (ofQuorums && read) {
            quorums.serve(execution, ring);
        } else {
            new LeaderOperation(execution, node, groups, false).start();
        }
    }

    /** As far as the copy here knows; the others may know better, and say so. */
    private boolean isOfQuorums(Execution execution) {
        Held held = replicas.get(execution.partition())
                .group()
                .known(execution.command().key());
        RecordMeta meta = held == null ? null : held.meta();
        return meta == null || !KeyRecord.isOfGroup(meta.generation());
    }
}
