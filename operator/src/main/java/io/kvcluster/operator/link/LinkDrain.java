package io.kvcluster.operator.link;

import io.kvcluster.crd.Blocker;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Confirmation;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.LinkReports;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks the other cluster to drain before a link is removed (ADR 60).
 *
 * <p><b>Must</b>: a cluster that imports keeps its link until it has every write of the other cluster, or an administrator
 * has accepted the loss of the rest.
 */
final class LinkDrain {
    /** How long a drain may take once the loss is accepted. A failover must not depend on the other cluster's health. */
    private static final Duration LAST_ATTEMPT = Duration.ofSeconds(30);

    private final Observation observation;
    private final Ring ring;
    private final RingLink link;
    private final Collection<LinkStatus> reports;
    private final Confirmation.Loss loss;

    LinkDrain(Observation observation, Ring ring) {
        this.observation = observation;
        this.ring = ring;
        this.link = ring.link();
        this.reports = observation.linkReports().values();
        this.loss = Confirmation.Loss.ofUndeliveredWrites(link.id());
    }

    /** Returns a wait on the cluster that is asked to drain. */
    static Optional<Wait> served(Ring ring) {
        return Optional.of(ring.link())
                .filter(RingLink::isDraining)
                .map(link -> new Wait(
                        Check.LINK_DRAINING,
                        "spec.readOnly",
                        "this cluster refuses writes, because "
                                + (link.isPrimary() ? "its secondary is being promoted" : "its primary ends the link"),
                        "point the clients to the other cluster, or restore its spec.link to cancel; to accept writes here without the link, run kv "
                                + (link.isPrimary() ? "unlink" : "promote")));
    }

    /** Returns whether the link can be removed without a loss. A promoted cluster keeps its own writes. */
    boolean isComplete() {
        if (!link.isBound() || LinkLosses.isPromoted(observation)) {
            return true;
        }
        return !awaitsPromotion()
                && (!link.imports()
                        || (link.isPrimary() && anyConnected(LinkStatus::getRemoteLoading))
                        || new LinkReports(ring, observation.linkReports()).isRemoteDrained());
    }

    /** Returns whether the loss is accepted, and the drain is impossible or has had its time. */
    boolean isAbandoned() {
        return loss.isAccepted(observation) && (obstacle().isPresent() || isOverdue());
    }

    Optional<LinkPlan.Action> proceed(List<Wait> waits) {
        // Nodes that have just started, or that the operator has not heard from yet, prove no outage.
        boolean known = reports.stream().anyMatch(report -> report.getConnection() != Connection.CONNECTING);
        Optional<String> obstacle = obstacle();
        waits.add(obstacle.filter(_ -> known).map(this::unconfirmed).orElseGet(this::draining));
        return obstacle.isPresent() || awaitsPromotion() || LinkReports.requestsDrain(ring)
                ? Optional.empty()
                : Optional.of(new LinkPlan.Write(LinkChange.requestDrain(ring), "ask " + other() + " to drain"));
    }

    Optional<LinkPlan.Action> withdraw() {
        return link.table().getDrainRequest() == 0
                ? Optional.empty()
                : Optional.of(new LinkPlan.Write(
                        LinkChange.withdrawDrainRequest(ring), "keep the link, and let " + other() + " accept writes"));
    }

    /** If both clusters end the link, the secondary goes first, because it could not drain a primary without one. */
    private boolean awaitsPromotion() {
        return link.isPrimary()
                && anyConnected(report -> report.getRemoteDrain().getRequest() != 0);
    }

    private boolean anyConnected(Predicate<LinkStatus> test) {
        return reports.stream().anyMatch(report -> report.getConnection() == Connection.CONNECTED && test.test(report));
    }

    private Optional<String> obstacle() {
        if (!anyConnected(_ -> true)) {
            return Optional.of("the link is not connected");
        }
        if (!ring.level().hasDrainRequests()) {
            return Optional.of("this cluster cannot request a drain until its upgrade has finished");
        }
        return anyConnected(LinkStatus::hasRemoteDrain)
                ? Optional.empty()
                : Optional.of(other() + " runs a release without drain requests");
    }

    private boolean isOverdue() {
        Wait wait = draining();
        return Stream.ofNullable(observation.cluster().getStatus())
                .flatMap(status -> status.blockedBy().stream())
                .filter(wait::matches)
                .map(Blocker::since)
                .flatMap(Stream::ofNullable)
                .anyMatch(since -> Instant.parse(since).plus(LAST_ATTEMPT).isBefore(observation.now()));
    }

    private Wait draining() {
        return new Wait(
                Check.LINK_DRAINING,
                "spec.link",
                awaitsPromotion()
                        ? "the link is removed once the secondary is promoted"
                        : "the link is removed once " + other() + " is read-only and has delivered every write",
                Wait.NO_ACTION + "this needs the operator and all members of "
                        + (link.isSecondary() ? "the primary" : "both clusters")
                        + ", on a release with drain requests. If it persists, restore spec.link to cancel, or "
                        + loss.remedy(observation));
    }

    private Wait unconfirmed(String obstacle) {
        return new Wait(
                Check.LOSS_NOT_CONFIRMED,
                "spec.link",
                other() + " cannot be drained, because " + obstacle + "; removing the link would lose the "
                        + (link.isSecondary() ? "asynchronous" : "multi-writer") + " writes that " + other()
                        + " has acknowledged and not delivered",
                "remove the cause, and the removal continues without a loss; or restore spec.link to cancel; or stop the clients of "
                        + other() + " and " + loss.remedy(observation));
    }

    private String other() {
        return link.isSecondary() ? "the primary" : "the secondary";
    }
}
