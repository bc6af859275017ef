package io.kvcluster.ring.change;

import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.RemoteDrain;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** What the members report about the link of one ring. Reports about other rings are ignored. */
public final class LinkReports {
    private final Ring ring;
    private final Map<String, LinkStatus> byStoreId = new TreeMap<>();

    /** @param reports the latest status of each reachable store, by store ID */
    public LinkReports(Ring ring, Map<String, LinkStatus> reports) {
        this.ring = ring;
        reports.forEach((storeId, status) -> {
            if (ring.member(storeId).isPresent() && status.getRingEpoch() == ring.epoch()) {
                byStoreId.put(storeId, status);
            }
        });
    }

    /** The highest number of multi-writer keys under the control of Raft that a member has found. */
    public long raftKeys() {
        return byStoreId.values().stream()
                .mapToLong(LinkStatus::getRaftKeys)
                .max()
                .orElse(0);
    }

    /** The members of a primary that have not adopted the ring and passed the ownership check. */
    public List<Member> unchecked() {
        return ring.members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED)
                .filter(member -> {
                    LinkStatus status = byStoreId.getOrDefault(member.getStoreId(), LinkStatus.getDefaultInstance());
                    return !status.getOwnershipChecked() || status.getRaftKeys() > 0;
                })
                .toList();
    }

    /** A report with the IDs to which the ring may be bound. Empty if members have found different clusters. */
    Optional<LinkStatus> offer() {
        List<LinkStatus> offers = byStoreId.values().stream()
                .filter(status -> !status.getOfferedClusterId().isEmpty())
                .toList();
        return offers.stream().map(LinkStatus::getOfferedClusterId).distinct().count() == 1
                ? Optional.of(offers.getFirst())
                : Optional.empty();
    }

    /** The number of partitions that a secondary has received completely. */
    public int copiedPartitions() {
        return count(LinkStatus::getCopiedPartitionsList);
    }

    /** Whether the secondary serves requests, as far as this cluster knows. */
    boolean isCopyComplete() {
        return ring.link().isSecondary()
                ? !ring.isLoading()
                : byStoreId.values().stream()
                        .anyMatch(status -> status.getConnection() == LinkStatus.Connection.CONNECTED
                                && !status.getRemoteLoading());
    }

    /** Whether the cluster is read-only, and the other cluster has every write that this one acknowledged. */
    public boolean isDrained() {
        return ring.isReadOnly() && count(LinkStatus::getDrainedPartitionsList) == ring.partitions();
    }

    /** The newest ring of the other cluster that a member has seen. */
    Optional<RemoteDrain> remoteDrain() {
        return byStoreId.values().stream()
                .filter(LinkStatus::hasRemoteDrain)
                .map(LinkStatus::getRemoteDrain)
                .max(Comparator.comparingLong(RemoteDrain::getRingEpoch));
    }

    /** Whether every member has seen the request, which earlier releases do not report. Otherwise the cluster would refuse writes in vain. */
    boolean canDrain() {
        return !ring.isLoading()
                && ring.members().stream()
                        .filter(member -> !member.getDiskGone())
                        .map(member -> byStoreId.getOrDefault(member.getStoreId(), LinkStatus.getDefaultInstance()))
                        .allMatch(status ->
                                status.hasRemoteDrain() && status.getConnection() == LinkStatus.Connection.CONNECTED);
    }

    /** Whether the ring asks the other cluster to drain. A loss of data since the request voids it. */
    public static boolean requestsDrain(Ring ring) {
        return ring.link().table().getDrainRequest() > ring.recoveryEpoch();
    }

    /** Whether this cluster has every write of the other one, which stays read-only while the ring has its request. */
    public boolean isRemoteDrained() {
        ClusterLink link = ring.link().table();
        return requestsDrain(ring)
                && !link.getDataLost()
                && byStoreId.values().stream().noneMatch(LinkStatus::getRolledBack)
                && remoteDrain()
                        .filter(remote -> remote.getDrainedFor() == link.getDrainRequest())
                        .isPresent();
    }

    /** Whether no replica of a recopying secondary still has a value that the primary has deleted. */
    boolean isSwept() {
        return ring.members().stream()
                .map(Member::getStoreId)
                .filter(store -> !ring.partitionsOf(store).isEmpty())
                .allMatch(store -> byStoreId
                        .getOrDefault(store, LinkStatus.getDefaultInstance())
                        .getSwept());
    }

    /**
     * Whether the highest reported lag is at least the true one. Reports about earlier rings count.
     *
     * @param reports by store ID
     */
    public static boolean knowsLag(Ring ring, Map<String, LinkStatus> reports) {
        BitSet known = new BitSet();
        reports.forEach((store, status) -> {
            Set<Integer> unknown = Set.copyOf(status.getUnknownLagPartitionsList());
            ring.partitionsOf(store).stream()
                    .filter(partition -> ring.isReplica(partition, store) && !unknown.contains(partition))
                    .forEach(known::set);
        });
        return known.cardinality() == ring.partitions()
                && !ring.link().isRecopying()
                && reports.values().stream().noneMatch(LinkStatus::getRolledBack);
    }

    private int count(Function<LinkStatus, List<Integer>> partitions) {
        return (int) byStoreId.values().stream()
                .flatMap(status -> partitions.apply(status).stream())
                .distinct()
                .count();
    }
}
