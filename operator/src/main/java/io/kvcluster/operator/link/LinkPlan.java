package io.kvcluster.operator.link;

import io.fabric8.kubernetes.api.model.Quantity;
import io.kvcluster.crd.Link;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingLink;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.LinkReports;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the next change to the ring's link or read-only flag. Pure. */
public final class LinkPlan {
    /** Ring ConfigMap annotation: {@code GENERATION:KEYS} of the last link that was withdrawn because Raft controls keys. */
    public static final String REFUSAL_ANNOTATION = "kvcluster.io/link-refusal";

    /** The operator's next action. */
    public sealed interface Action {}

    /** @param change human-readable summary */
    public record Write(RingCheck next, String change) implements Action {}

    /** @param refusal stored with the ring, as {@link LinkPlan.REFUSAL_ANNOTATION} */
    public record Withdraw(Ring next, String refusal) implements Action {}

    /** @param annotation the value that replaces the confirmation */
    public record RefuseUnlink(String confirmation, String annotation) implements Action {}

    private final Observation observation;
    private final Ring ring;
    private final @Nullable Link wanted;
    private final List<Wait> waits;

    private LinkPlan(Observation observation, Ring ring, List<Wait> waits) {
        this.observation = observation;
        this.ring = ring;
        this.wanted = observation.spec().link();
        this.waits = waits;
    }

    public static Optional<Action> decide(Observation observation, Ring ring, List<Wait> waits) {
        LinkPlan plan = new LinkPlan(observation, ring, waits);
        plan.addWaits();
        Optional<Action> readOnly = plan.readOnly();
        Optional<Action> link = plan.link();
        return readOnly.or(() -> link);
    }

    public static DesiredLink desired(Link link) {
        return new DesiredLink(
                link.address(),
                link.multiWriterPrefixes(),
                link.replication() == Link.Replication.SYNC,
                Quantity.getAmountInBytes(Quantity.parse(link.bytesPerSecond())).longValue(),
                link.paused());
    }

    static boolean changesPrefixes(Link wanted, RingLink link) {
        return !Set.copyOf(wanted.multiWriterPrefixes())
                .equals(Set.copyOf(link.table().getMultiWriterPrefixesList()));
    }

    private Optional<Action> readOnly() {
        boolean readOnly = observation.spec().readOnly()
                || (ring.link().isPrimary() && LinkLosses.isPromoted(observation))
                || ring.link().isDraining()
                || ring.table().getSiblingCheck().getPausing();
        if (readOnly == ring.isReadOnly()) {
            return Optional.empty();
        }
        return Optional.of(new Write(
                RingChange.next(ring, table -> table.setReadOnly(readOnly)),
                readOnly ? "refuse writes" : "accept writes again"));
    }

    private Optional<Action> link() {
        if (ring.link().exists()) {
            return new Unlinking(observation, ring).decide(waits).or(this::advance);
        }
        return wanted != null && wanted.role() == Link.Role.PRIMARY
                ? LinkCreation.decide(observation, ring, wanted, waits)
                : Optional.empty();
    }

    private Optional<Action> advance() {
        Map<String, LinkStatus> reports = observation.linkReports();
        return LinkChange.advance(ring, settings(), reports).map(step -> {
            if (!(step.next() instanceof RingCheck.Valid(Ring next))) {
                return new Write(step.next(), "");
            }
            ClusterLink link = next.link().table();
            return switch (step.kind()) {
                case WITHDRAW ->
                    new Withdraw(next, LinkCreation.refusal(observation, new LinkReports(ring, reports).raftKeys()));
                case BIND ->
                    new Write(step.next(), "bind link " + link.getId() + " to cluster " + link.getRemoteClusterId());
                case FINISH_COPY -> new Write(step.next(), "the initial copy is complete");
                case FINISH_RECOPY -> new Write(step.next(), "the secondary has the primary's data again");
                case START_DRAIN ->
                    new Write(step.next(), "refuse writes, because the other cluster is ending the link");
                case FINISH_DRAIN -> new Write(step.next(), "the other cluster has every write");
                case CANCEL_DRAIN -> new Write(step.next(), "the other cluster keeps the link");
                case UPDATE ->
                    new Write(
                            step.next(),
                            "set the link to address " + link.getAddress() + ", replication "
                                    + (link.getSynchronous() ? "Sync" : "Async") + ", " + link.getBytesPerSecond()
                                    + " bytes per second, " + (link.getPaused() ? "paused" : "not paused"));
            };
        });
    }

    /** A link that the spec no longer describes keeps its last settings, but can still be paused. */
    private DesiredLink settings() {
        if (wanted != null
                && (wanted.role() == Link.Role.SECONDARY) == ring.link().isSecondary()) {
            return desired(wanted);
        }
        ClusterLink last = ring.link().table();
        return new DesiredLink(
                last.getAddress(),
                last.getMultiWriterPrefixesList(),
                last.getSynchronous(),
                last.getBytesPerSecond(),
                last.getPaused() || (wanted != null && wanted.paused()));
    }

    private void addWaits() {
        LinkLosses.promoted(observation)
                .or(() -> LinkLosses.diverged(observation, ring))
                .or(() -> LinkDrain.served(ring))
                .ifPresent(waits::add);
        if (ring.link().isSecondary() && ring.isLoading()) {
            waits.add(new Wait(
                    Check.INITIAL_COPY,
                    "spec.link",
                    "the secondary is waiting for the initial copy from its primary",
                    Wait.NO_ACTION + "the Linked condition shows the progress, or what prevents it"));
        }
        if (wanted == null || wanted.role() != Link.Role.SECONDARY) {
            return;
        }
        String recreate = "delete this KvCluster and its PVCs, which deletes its data, and create it again";
        if (!ring.link().isSecondary()) {
            waits.add(new Wait(
                    Check.SECONDARY_NOT_EMPTY,
                    "spec.link",
                    "spec.link.role Secondary is ignored, because the volumes hold the existing cluster "
                            + ring.clusterId() + "; a secondary must start empty",
                    "save the keys that only this cluster has with kv export; then " + recreate));
        } else if (changesPrefixes(wanted, ring.link())) {
            waits.add(new Wait(
                    Check.CHANGE_HELD,
                    "spec.link.multiWriterPrefixes",
                    "the multi-writer prefixes of a secondary are fixed when it is created",
                    "revert spec.link.multiWriterPrefixes to the value in status.link; or " + recreate));
        }
    }
}
