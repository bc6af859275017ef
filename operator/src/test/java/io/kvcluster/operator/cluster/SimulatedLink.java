package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.proto.link.RemoteDrain;
import io.kvcluster.ring.EpochRule;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Simulates the other cluster of a link, as the nodes of a {@link ClusterSimulator} report it. */
final class SimulatedLink {
    static final String REMOTE_CLUSTER_ID = "99999999-2222-4333-8444-555555555555";

    /** The link ID that a secondary is offered. */
    static final String OFFERED_ID = "00000000c0ffee00";

    /** The result of the handshake if the rings of both clusters allow the link. */
    Connection connection = Connection.CONNECTED;

    String message = "";
    long raftKeys;

    /** The initial copy has reached the partitions below this one. */
    int copiedPartitions;

    boolean drained;

    /** The other cluster's ring; null for a release without drain requests. */
    RemoteDrain.@Nullable Builder remote = RemoteDrain.newBuilder().setRingEpoch(1);

    boolean servesDrainRequests = true;
    long lagMillis = 300;

    void finishCopy() {
        copiedPartitions = Integer.MAX_VALUE;
    }

    /** @param request 0 for none */
    void setRemoteRing(long epoch, long request) {
        remote = RemoteDrain.newBuilder().setRingEpoch(epoch).setRequest(request);
    }

    void fail(Connection result, String cause) {
        connection = result;
        message = cause;
    }

    Optional<LinkStatus> report(Ring ring, String storeId) {
        RingLink link = ring.link();
        if (!link.exists()) {
            return Optional.empty();
        }
        LinkStatus.Builder status = LinkStatus.newBuilder()
                .setRingEpoch(ring.epoch())
                .setConnection(connection)
                .setMessage(message)
                .setSendLagMillis(link.exports() ? lagMillis : 0)
                .setReceiveLagMillis(link.imports() ? lagMillis : 0);
        if (link.isPrimary() && !link.isBound()) {
            status.setOwnershipChecked(true).setRaftKeys(link.imports() ? raftKeys : 0);
        }
        if (connection == Connection.CONNECTED) {
            status.setRemoteCluster("other").setRemoteLoading(link.isPrimary() && copiedPartitions < ring.partitions());
            if (!link.isBound()) {
                status.setConnection(Connection.PENDING)
                        .setMessage("waiting for both rings")
                        .setOfferedClusterId(REMOTE_CLUSTER_ID)
                        .setOfferedLinkId(link.isPrimary() ? link.id() : OFFERED_ID);
            }
        }
        if (connection == Connection.CONNECTED && link.isBound() && remote != null) {
            status.setRemoteDrain(
                    servesDrainRequests
                            ? remote.clone().setDrainedFor(link.table().getDrainRequest())
                            : remote);
        }
        for (int partition : link.isBound() ? ring.partitionsOf(storeId) : List.<Integer>of()) {
            if (link.isSecondary() && partition < copiedPartitions) {
                status.addCopiedPartitions(partition);
            }
            if (drained && ring.isReadOnly()) {
                status.addDrainedPartitions(partition);
            }
        }
        return Optional.of(status.build());
    }

    /** Checks the safety rules of a link for a ring that the operator writes. */
    void check(Ring before, Ring next) {
        assertThat(EpochRule.evaluate(before, next)).isInstanceOf(EpochRule.Accept.class);
        if (before.link().isSecondary() && !next.isLoading()) {
            assertThat(copiedPartitions)
                    .as("partitions copied when the secondary serves")
                    .isGreaterThanOrEqualTo(next.partitions());
        }
    }
}
