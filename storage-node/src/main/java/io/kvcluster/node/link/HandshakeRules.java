package io.kvcluster.node.link;

import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.RemoteDrain;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import java.util.List;
import java.util.Optional;

/** Decides from the other cluster's description whether a link may carry records. */
final class HandshakeRules {
    /** @param offered this cluster's ring may be bound to the other cluster */
    record Verdict(LinkStatus.Connection connection, String message, boolean offered) {
        Verdict(LinkStatus.Connection connection, String message) {
            this(connection, message, false);
        }
    }

    private final Ring ring;
    private final RingLink link;
    private final ClusterDescription remote;
    private final String name;

    private HandshakeRules(Ring ring, ClusterDescription remote) {
        this.ring = ring;
        this.link = ring.link();
        this.remote = remote;
        this.name = "cluster " + remote.getCluster() + " at " + link.table().getAddress();
    }

    /** @param skewMillis the least by which the two clocks differ */
    static Verdict evaluate(Ring ring, ClusterDescription remote, long skewMillis) {
        if (remote.getClusterId().isEmpty()) {
            return new Verdict(
                    LinkStatus.Connection.DISCONNECTED,
                    "the node at " + ring.link().table().getAddress() + " has no ring yet");
        }
        HandshakeRules rules = new HandshakeRules(ring, remote);
        return rules.wrongCluster()
                .or(rules::outdated)
                .or(rules::lostData)
                .or(rules::wrongSettings)
                .or(() -> rules.wrongClock(skewMillis))
                .map(why -> new Verdict(LinkStatus.Connection.REFUSED, why))
                .orElseGet(rules::progress);
    }

    /** <b>Must</b>: clusters with separate histories are never merged, because they have collected different tombstones. */
    private Optional<String> wrongCluster() {
        ClusterLink theirs = remote.getLink();
        String bound = link.table().getRemoteClusterId();
        if (remote.getClusterId().equals(ring.clusterId())) {
            return Optional.of("spec.link.address is " + link.table().getAddress()
                    + ", which is this cluster; it must be the other cluster's client port");
        }
        if (link.isBound() && !remote.getClusterId().equals(bound)) {
            return Optional.of(name + " has the ID " + remote.getClusterId() + ", but this link accepts only cluster "
                    + bound + "; correct spec.link.address, or remove the link if that cluster was deleted");
        }
        if (!remote.hasLink()) {
            return Optional.of(name + withoutLink());
        }
        if (theirs.getRole() == link.table().getRole()) {
            return Optional.of(name + " is a " + (link.isPrimary() ? "primary" : "secondary")
                    + " too; a link needs one primary and one new, empty secondary");
        }
        if (!theirs.getRemoteClusterId().isEmpty()
                && !theirs.getRemoteClusterId().equals(ring.clusterId())) {
            return Optional.of(name + " is linked to another cluster, with the ID " + theirs.getRemoteClusterId()
                    + "; correct spec.link.address, or remove that link if its cluster was deleted");
        }
        if (!theirs.getId().isEmpty() && !link.id().isEmpty() && !theirs.getId().equals(link.id())) {
            return Optional.of(name + " belongs to link " + theirs.getId() + ", but this cluster to link " + link.id()
                    + "; a new link needs a new, empty secondary");
        }
        String reached = remote.getReachedClusterId();
        if (!link.isBound() && !reached.isEmpty() && !reached.equals(ring.clusterId())) {
            return Optional.of("the spec.link.address of " + name + " leads to another cluster, with the ID " + reached
                    + "; the two addresses must lead to each other");
        }
        return Optional.empty();
    }

    private String withoutLink() {
        if (link.isPrimary()) {
            return " is not a secondary; a secondary must be created new and empty, with spec.link.role Secondary";
        }
        return link.isBound()
                ? " has removed the link; promote this cluster or delete it"
                : " has no link; set its spec.link with role Primary, or check its Linked condition";
    }

    /** Whether the other cluster was this primary's secondary, and no longer is. */
    static boolean showsPromotion(Ring ring, ClusterDescription remote) {
        return ring.link().isPrimary()
                && ring.link().isBound()
                && remote.getClusterId().equals(ring.link().table().getRemoteClusterId())
                && remote.getLink().getRole() != LinkRole.SECONDARY;
    }

    /** Empty unless the description is of the other side of this link, and of a release that supports drain requests. */
    static Optional<RemoteDrain> remoteDrain(Ring ring, ClusterDescription remote) {
        ClusterLink theirs = remote.getLink();
        return remote.getRingEpoch() != 0
                        && remote.getClusterId().equals(ring.link().table().getRemoteClusterId())
                        && theirs.getId().equals(ring.link().id())
                ? Optional.of(RemoteDrain.newBuilder()
                        .setRingEpoch(remote.getRingEpoch())
                        .setRequest(theirs.getDrainRequest())
                        .setDrainedFor(theirs.getDrained() ? theirs.getDrainingFor() : 0)
                        .build())
                : Optional.empty();
    }

    /** <b>Must</b>: a primary that has lost data sends nothing, because the secondary may have the only copy. */
    private Optional<String> lostData() {
        if (link.isDiverged() || (link.isSecondary() && remote.getLink().getDataLost())) {
            return Optional.of(
                    "the primary has lost data that the secondary may have; promote the secondary, or remove the link");
        }
        return remote.getHistory().getRolledBack()
                ? Optional.of("a volume of " + name + " was rolled back; wait until its operator has recorded the loss")
                : Optional.empty();
    }

    /** <b>Must</b>: floors are per partition, and different policies would not converge. */
    private Optional<String> wrongSettings() {
        return differs("spec.partitions", ring.partitions(), remote.getPartitions())
                .or(() -> differs(
                        "spec.conflictResolution",
                        ring.defaults().getConflictResolution(),
                        remote.getConflictResolution()))
                .or(() -> differs("spec.resolver", ring.defaults().getResolver(), remote.getResolver()))
                .or(() -> differs("spec.link.multiWriterPrefixes", quoted(link.table()), quoted(remote.getLink())));
    }

    private static List<String> quoted(ClusterLink side) {
        return side.getMultiWriterPrefixesList().stream()
                .map(prefix -> '"' + prefix + '"')
                .toList();
    }

    private Optional<String> differs(String field, Object here, Object there) {
        return here.equals(there)
                ? Optional.empty()
                : Optional.of(field + " is " + here + " here and " + there + " in " + name
                        + ", but must be equal in linked clusters");
    }

    /** The previous release is the first that imports receipts. */
    private Optional<String> outdated() {
        return remote.getImportsReceipts()
                ? Optional.empty()
                : Optional.of(name + " has a member that is older than " + ProtocolLevel.OLDEST_RELEASE
                        + "; upgrade that cluster");
    }

    private Optional<String> wrongClock(long skewMillis) {
        return skewMillis <= Limits.MAX_CLOCK_OFFSET_MILLIS
                ? Optional.empty()
                : Optional.of("the clock of " + name + " differs from this cluster's by more than "
                        + Limits.MAX_CLOCK_OFFSET_MILLIS + " ms (by about " + Math.round(skewMillis / 1000.0)
                        + " s); synchronize the clocks of both clusters");
    }

    /** The primary is bound first, so that a link that it withdraws leaves the secondary usable. */
    private Verdict progress() {
        boolean remoteBound = !remote.getLink().getRemoteClusterId().isEmpty();
        if (!link.isBound() && link.isPrimary() && remote.getReachedClusterId().isEmpty()) {
            return new Verdict(
                    LinkStatus.Connection.PENDING,
                    name + " has not reached this cluster yet; check its spec.link.address and its Linked condition");
        }
        if (!link.isBound() && (link.isPrimary() || remoteBound)) {
            return new Verdict(LinkStatus.Connection.PENDING, name + " is ready for the link", true);
        }
        if (!remoteBound) {
            return new Verdict(
                    LinkStatus.Connection.PENDING, name + " has not accepted the link yet; check its Linked condition");
        }
        if (link.table().getPaused() || remote.getLink().getPaused()) {
            return new Verdict(
                    LinkStatus.Connection.PAUSED,
                    "spec.link.paused is true in " + (link.table().getPaused() ? "this cluster" : name));
        }
        return new Verdict(LinkStatus.Connection.CONNECTED, "");
    }
}
