package io.kvcluster.node.link;

import io.kvcluster.node.coordinator.HlcAges;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Computes how far a link is behind in the partitions of which this node is a replica. */
final class LinkLag {
    private final LinkServices services;
    private final Ring ring;
    private final long sinceMillis;
    private final HlcAges ages;
    private final List<Integer> partitions;

    /** @param sinceMillis when this node learned of the link; it stands in for unknown checkpoints */
    LinkLag(LinkServices services, Ring ring, long sinceMillis, HlcAges ages) {
        this.services = services;
        this.ring = ring;
        this.sinceMillis = sinceMillis;
        this.ages = ages;
        this.partitions = IntStream.range(0, ring.partitions())
                .filter(partition -> ring.isReplica(partition, services.node().storeId()))
                .boxed()
                .toList();
    }

    void addTo(LinkStatus.Builder status) {
        List<LinkCheckpoint> sent = ring.link().exports() ? of(services.ledger()::lastSent) : List.of();
        List<LinkCheckpoint> received = ring.link().imports() ? of(services.ledger()::lastReceived) : List.of();
        ToLongFunction<LinkCheckpoint> floorMillis = checkpoint -> Hlc.millis(checkpoint.getFloor());
        status.setSendLagMillis(oldest(sent, LinkCheckpoint::getRoundMillis))
                .setReceiveLagMillis(oldest(received, LinkCheckpoint::getRoundMillis))
                .setCollectionDelayMillis(Math.max(oldest(sent, floorMillis), oldest(received, floorMillis)));
        for (LinkCheckpoint checkpoint : received) {
            int partition = checkpoint.getPartition();
            boolean copied = Checkpoints.exists(checkpoint)
                    && (!ring.link().isRecopying() || checkpoint.getRecoveryEpoch() == ring.recoveryEpoch());
            if (copied) {
                status.addCopiedPartitions(partition);
            }
            if (!copied || !services.reachesMajority(ring.replicas(partition))) {
                status.addUnknownLagPartitions(partition);
            }
        }
    }

    private List<LinkCheckpoint> of(BiFunction<Ring, Integer, LinkCheckpoint> direction) {
        return partitions.stream()
                .map(partition -> direction.apply(ring, partition))
                .toList();
    }

    private long oldest(List<LinkCheckpoint> checkpoints, ToLongFunction<LinkCheckpoint> millis) {
        return checkpoints.stream()
                .mapToLong(millis)
                .map(time -> Math.max(0, ages.ageMillis(time == 0 ? sinceMillis : time)))
                .max()
                .orElse(0);
    }
}
