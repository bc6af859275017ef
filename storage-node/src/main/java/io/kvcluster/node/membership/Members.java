package io.kvcluster.node.membership;

import io.kvcluster.node.peer.LocalStoreInfo;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.proto.admin.PeerView;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.MovingTo;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Combines the ring with peer liveness into this node's view of the members. Thread-safe. */
public final class Members {
    private final LocalStoreInfo self;
    private final RingKeeper keeper;
    private final Supplier<List<PeerReport>> peers;
    private final Supplier<String> ownAddress;
    private final Clock clock;
    private final long startedMillis;
    private volatile @Nullable PartitionCounts partitionCounts;

    /**
     * @param peers supplies the reports of the peer network
     * @param ownAddress supplies this node's current address; if it is empty, the ring's address is used
     */
    public Members(
            LocalStoreInfo self,
            RingKeeper keeper,
            Supplier<List<PeerReport>> peers,
            Supplier<String> ownAddress,
            Clock clock) {
        this.self = self;
        this.keeper = keeper;
        this.peers = peers;
        this.ownAddress = ownAddress;
        this.clock = clock;
        this.startedMillis = clock.wallMillis();
    }

    /** Returns the members in ring order, or an empty list before the first ring. */
    public List<NodeView> nodes() {
        Ring ring = keeper.current();
        if (ring == null) {
            return List.of();
        }
        Map<String, PeerReport> reports = reports();
        PartitionCounts counts = partitionCountsOf(ring);
        return views(ring.members(), reports, ring, counts);
    }

    /** Returns a partition's replicas and, during a move, its target replicas. */
    public GetMappingResponse mapping(Ring ring, int partition) {
        Map<String, PeerReport> reports = reports();
        PartitionCounts counts = partitionCountsOf(ring);
        GetMappingResponse.Builder mapping = GetMappingResponse.newBuilder()
                .setPartition(partition)
                .setRingEpoch(ring.epoch())
                .addAllReplicas(views(ring.replicas(partition), reports, ring, counts));
        if (ring.moves(partition)) {
            mapping.setMove(MovingTo.newBuilder()
                    .setPhase(ring.move(partition).getPhase().name())
                    .setCopyEpoch(ring.copyEpoch(partition))
                    .addAllReplicas(views(ring.target(partition), reports, ring, counts)));
        }
        return mapping.build();
    }

    /** Returns the other stores, for the operator's status stream. */
    public List<PeerView> peers() {
        return peers.get().stream()
                .map(report -> PeerView.newBuilder()
                        .setStoreId(report.storeId())
                        .setName(report.name())
                        .setUp(report.up())
                        .setSinceEpochMillis(report.sinceMillis())
                        .build())
                .toList();
    }

    private Map<String, PeerReport> reports() {
        return peers.get().stream().collect(Collectors.toMap(PeerReport::storeId, Function.identity()));
    }

    private List<NodeView> views(
            List<Member> members, Map<String, PeerReport> reports, Ring ring, PartitionCounts counts) {
        return members.stream()
                .map(member -> view(member, reports.get(member.getStoreId()), ring, counts))
                .toList();
    }

    private NodeView view(Member member, @Nullable PeerReport report, Ring ring, PartitionCounts counts) {
        NodeView.Builder view = NodeView.newBuilder()
                .setName(member.getName())
                .setStoreId(member.getStoreId())
                .setZone(member.getZone())
                .setAddress(member.getAddress())
                .setState(member.getState().name())
                .setPartitions(counts.partitions().getOrDefault(member.getStoreId(), 0))
                .setPrimaryPartitions(counts.primaries().getOrDefault(member.getStoreId(), 0));
        if (member.getStoreId().equals(self.storeId())) {
            String own = ownAddress.get();
            if (!own.isEmpty()) {
                view.setAddress(own);
            }
            return view.setUp(true)
                    .setWarmingUp(self.warmingUp())
                    .setSinceEpochMillis(startedMillis)
                    .setLastHeartbeatEpochMillis(clock.wallMillis())
                    .setRingEpoch(ring.epoch())
                    .build();
        }
        if (report == null) {
            return view.setUp(false).build();
        }
        if (!report.address().isEmpty()) {
            view.setAddress(report.address());
        }
        return view.setUp(report.up())
                .setWarmingUp(report.up() && report.warmingUp())
                .setSinceEpochMillis(report.sinceMillis())
                .setLastHeartbeatEpochMillis(report.lastReceivedMillis())
                .setRingEpoch(report.ringEpoch())
                .build();
    }

    /** Returns the partition counts per member, cached for each ring. */
    private PartitionCounts partitionCountsOf(Ring ring) {
        PartitionCounts known = partitionCounts;
        if (known == null || !known.ring().equals(ring)) {
            known = PartitionCounts.of(ring);
            partitionCounts = known;
        }
        return known;
    }

    private record PartitionCounts(Ring ring, Map<String, Integer> partitions, Map<String, Integer> primaries) {
        static PartitionCounts of(Ring ring) {
            Map<String, Integer> partitions = new HashMap<>();
            Map<String, Integer> primaries = new HashMap<>();
            for (int p = 0; p < ring.partitions(); p++) {
                primaries.merge(ring.primary(p).getStoreId(), 1, Integer::sum);
                for (Member replica : ring.replicas(p)) {
                    partitions.merge(replica.getStoreId(), 1, Integer::sum);
                }
            }
            return new PartitionCounts(ring, Map.copyOf(partitions), Map.copyOf(primaries));
        }
    }
}
