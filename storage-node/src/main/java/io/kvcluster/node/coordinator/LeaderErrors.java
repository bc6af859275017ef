package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Predicate;

/** Explains the refusals of Raft leaders to clients. */
final class LeaderErrors {
    private LeaderErrors() {}

    /** @param leader names the node that refused */
    static Outcome.NotApplied of(
            ReplicaSet.NodeServices node, int partition, String leader, GroupLeaders.LeaderRefusal why) {
        return switch (why) {
            case NOT_THE_LEADER, NO_QUORUM -> new Outcome.NotApplied(Reason.NO_LEADER, true, noLeader(node, partition));
            case TOO_FEW_REPLICAS ->
                new Outcome.NotApplied(
                        Reason.NOT_ENOUGH_REPLICAS,
                        true,
                        leader + " leads partition " + partition
                                + ", but reaches too few replicas for the quorums in spec.quorums");
            case CANNOT_SAY ->
                new Outcome.NotApplied(
                        Reason.CANNOT_SAY,
                        true,
                        leader + " leads the key's partition, but its replica is still being repaired or reindexed");
            case OVERLOADED ->
                new Outcome.NotApplied(
                        Reason.OVERLOADED,
                        true,
                        "the key's partition is overloaded: too many writes are waiting for replication; retry with backoff");
            case DISK_FULL ->
                new Outcome.NotApplied(
                        Reason.DISK_FULL,
                        true,
                        "partition " + partition
                                + " has too few replicas with free disk space; increase spec.storage.size or delete data; reads still work, and so do deletes that do not return the previous value");
            case NEEDS_LAST_WRITER_WINS ->
                new Outcome.NotApplied(
                        Reason.NEEDS_LAST_WRITER_WINS,
                        false,
                        "level strong requires spec.conflictResolution LastWriterWins, but this cluster keeps siblings");
            case READ_ONLY -> WriteRestrictions.readOnly(node.rings().current());
            case RECEIPTS_FULL ->
                new Outcome.NotApplied(
                        Reason.DISK_FULL,
                        false,
                        "the receipts on the leader of partition " + partition
                                + " have reached their share of the volume; read large values in a separate request, wait for spec.idempotencyPeriod, or increase spec.storage.size");
            case RECEIPT_EXPIRED ->
                new Outcome.NotApplied(
                        Reason.IDEMPOTENCY_KEY_EXPIRED,
                        false,
                        "the first attempt was before spec.idempotencyPeriod began, before the member joined, or before a failover, restore or recovery, so its receipt may be gone; check the data before you send the request with a new key");
            case LOCK_TIMEOUT ->
                new Outcome.NotApplied(
                        Reason.TIMEOUT,
                        true,
                        lacksSpace(node, partition)
                                ? "the keys did not become available before the deadline: on a full disk, Raft takes over only a few values at a time; repeat the request, because each attempt continues the last, or use a longer timeout or fewer keys"
                                : "the keys did not become available before the deadline: other transactions hold them, or a partition is slow");
        };
    }

    /** A node that misses a replica cannot tell whether that one leads. */
    private static String noLeader(ReplicaSet.NodeServices node, int partition) {
        List<String> unreachable = node.rings().current().replicas(partition).stream()
                .filter(member -> !node.peers().isUp(member.getStoreId()))
                .map(Member::getName)
                .toList();
        return (unreachable.isEmpty()
                        ? "partition " + partition + " has no Raft leader"
                        : "node " + node.name() + " reaches no Raft leader of partition " + partition
                                + ", and has no connection to " + String.join(" and ", unreachable))
                + "; if the error persists, the Available condition of the KvCluster gives the cause";
    }

    /** Enough replicas have free space to commit: a leader whose own disk is full transfers its leadership to one of them. */
    static boolean mayFindSpace(ReplicaSet.NodeServices node, int partition) {
        return canCommitWith(node, partition, store -> !node.peers().isDiskFull(store));
    }

    /** Full disks, and not missing replicas, prevent a commit. */
    static boolean lacksSpace(ReplicaSet.NodeServices node, int partition) {
        return !mayFindSpace(node, partition) && canCommitWith(node, partition, _ -> true);
    }

    private static boolean canCommitWith(ReplicaSet.NodeServices node, int partition, Predicate<String> usable) {
        Ring ring = node.rings().current();
        long live = ring.replicas(partition).stream()
                .map(Member::getStoreId)
                .filter(store -> node.peers().isUp(store) && usable.test(store))
                .count();
        return live >= commitQuorum(ring, partition);
    }

    static int commitQuorum(Ring ring, int partition) {
        return ring.hasSingleLeader(partition) ? ring.write(partition) : ring.majority(partition);
    }
}
