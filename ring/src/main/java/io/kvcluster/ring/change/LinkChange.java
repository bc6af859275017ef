package io.kvcluster.ring.change;

import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.RemoteDrain;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Derives the rings that create, advance and remove a link (ADR 38). */
public final class LinkChange {
    private LinkChange() {}

    public enum Kind {
        /** The ring names the other cluster, and the initial copy can start. */
        BIND,
        /** The link is removed again, because Raft controls multi-writer keys. */
        WITHDRAW,
        /** The secondary has its initial copy and starts to serve requests. */
        FINISH_COPY,
        /** The secondary has the primary's data again after a loss. */
        FINISH_RECOPY,
        /** The address, the rate limit, the pause or the default for writes changes. */
        UPDATE,
        /** The cluster becomes read-only, because the other one has asked it to drain. */
        START_DRAIN,
        /** The other cluster has every write, and may remove the link. */
        FINISH_DRAIN,
        /** The other cluster has withdrawn its request. */
        CANCEL_DRAIN
    }

    public record Step(Kind kind, RingCheck next) {}

    /**
     * Makes the cluster the primary of a new link.
     *
     * @param linkId 16 random lower-case hex digits
     */
    public static RingCheck create(Ring ring, DesiredLink desired, String linkId) {
        return RingChange.next(
                ring, table -> table.setLink(desired.unbound(LinkRole.PRIMARY).setId(linkId)));
    }

    /** Removes the link, which promotes a secondary. The result is invalid while the secondary is loading. */
    public static RingCheck remove(Ring ring) {
        return remove(ring, ring.isReadOnly());
    }

    /** Like {@link #remove(Ring)}, and sets the read-only flag in the same ring. */
    public static RingCheck remove(Ring ring, boolean readOnly) {
        return RingChange.next(ring, table -> table.clearLink().setReadOnly(readOnly));
    }

    /** Asks the other cluster to drain. Every member must support drain requests. */
    public static RingCheck requestDrain(Ring ring) {
        return RingChange.next(ring, table -> table.getLinkBuilder().setDrainRequest(ring.epoch() + 1));
    }

    public static RingCheck withdrawDrainRequest(Ring ring) {
        return RingChange.next(ring, table -> table.getLinkBuilder().clearDrainRequest());
    }

    /**
     * Returns the next step for a ring that has a link, or empty if there is none to take now.
     *
     * @param reports the latest status of each reachable store, by store ID
     */
    public static Optional<Step> advance(Ring ring, DesiredLink desired, Map<String, LinkStatus> reports) {
        LinkReports reported = new LinkReports(ring, reports);
        if (!ring.link().isBound() && reported.raftKeys() > 0) {
            return Optional.of(new Step(Kind.WITHDRAW, remove(ring)));
        }
        return update(ring, desired, reported)
                .or(() -> bind(ring, reported))
                .or(() -> finishCopy(ring, reported))
                .or(() -> followDrainRequest(ring, reported))
                .or(() -> finishDrain(ring, reported));
    }

    /**
     * <b>Must</b>: only a later ring of the other cluster cancels a drain. Until it has written one, it may remove the
     * link at any time, even while it is unreachable.
     */
    private static Optional<Step> followDrainRequest(Ring ring, LinkReports reported) {
        long current = ring.link().table().getDrainingFor();
        return reported.remoteDrain()
                .filter(remote -> remote.getRingEpoch() > current && remote.getRequest() != current)
                .map(RemoteDrain::getRequest)
                .filter(request -> request == 0 || reported.canDrain())
                .flatMap(request -> step(
                        request == 0 ? Kind.CANCEL_DRAIN : Kind.START_DRAIN,
                        ring,
                        table -> table.setReadOnly(true)
                                .getLinkBuilder()
                                .setDrainingFor(request)
                                .clearDrained()));
    }

    private static Optional<Step> finishDrain(Ring ring, LinkReports reported) {
        return ring.link().isDraining() && !ring.link().table().getDrained() && reported.isDrained()
                ? step(Kind.FINISH_DRAIN, ring, table -> table.getLinkBuilder().setDrained(true))
                : Optional.empty();
    }

    private static Optional<Step> update(Ring ring, DesiredLink desired, LinkReports reported) {
        ClusterLink current = ring.link().table();
        ClusterLink updated = current.toBuilder()
                .setAddress(desired.address())
                .setBytesPerSecond(desired.bytesPerSecond())
                .setPaused(desired.paused())
                .setSynchronous(desired.synchronous() && (current.getSynchronous() || reported.isCopyComplete()))
                .build();
        return updated.equals(current) ? Optional.empty() : step(Kind.UPDATE, ring, table -> table.setLink(updated));
    }

    /**
     * <b>Must</b>: a primary is bound only after every member has adopted the link and passed the ownership check.
     * Until then, a member may collect tombstones that were not sent, or let Raft control a multi-writer key.
     */
    private static Optional<Step> bind(Ring ring, LinkReports reported) {
        boolean prepared = ring.link().isSecondary()
                || (reported.unchecked().isEmpty() && ring.moving().isEmpty());
        if (ring.link().isBound() || !prepared) {
            return Optional.empty();
        }
        return reported.offer()
                .flatMap(offer -> step(
                        Kind.BIND,
                        ring,
                        table -> table.getLinkBuilder()
                                .setId(offer.getOfferedLinkId())
                                .setRemoteClusterId(offer.getOfferedClusterId())));
    }

    private static Optional<Step> finishCopy(Ring ring, LinkReports reported) {
        if (ring.link().isRecopying()) {
            return reported.copiedPartitions() == ring.partitions() && reported.isSwept()
                    ? step(
                            Kind.FINISH_RECOPY,
                            ring,
                            table -> table.getLinkBuilder().clearDataLost())
                    : Optional.empty();
        }
        return ring.link().isSecondary() && ring.isLoading() && reported.copiedPartitions() == ring.partitions()
                ? step(Kind.FINISH_COPY, ring, RingTable.Builder::clearLoading)
                : Optional.empty();
    }

    private static Optional<Step> step(Kind kind, Ring ring, Consumer<RingTable.Builder> edit) {
        return Optional.of(new Step(kind, RingChange.next(ring, edit)));
    }
}
