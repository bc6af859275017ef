package io.kvcluster.operator.link;

import io.kvcluster.crd.Link;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.HeldSettings;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import io.kvcluster.ring.change.LinkChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the ring's link is removed, which promotes a secondary.
 *
 * <p><b>Must</b>: only an administrator's confirmation removes a bound link. Two clusters cannot tell a failure from a
 * network partition, and the removal cannot be undone. {@link LinkDrain} then delays it until it loses no write.
 */
final class Unlinking {
    private static final String REFUSED = "refused: the initial copy was not complete";

    private final Observation observation;
    private final Ring ring;
    private final RingLink link;

    Unlinking(Observation observation, Ring ring) {
        this.observation = observation;
        this.ring = ring;
        this.link = ring.link();
    }

    Optional<LinkPlan.Action> decide(List<Wait> waits) {
        LinkDrain drain = new LinkDrain(observation, ring);
        Optional<String> request = request();
        if (request.isEmpty()) {
            return drain.withdraw();
        }
        boolean confirmed = link.isBound() && link.id().equals(annotation());
        if (ring.isLoading()) {
            waits.add(stillLoading(request.get()));
            // Otherwise the confirmation would promote the cluster whenever the copy ends, while the primary serves.
            return confirmed ? Optional.of(new LinkPlan.RefuseUnlink(link.id(), REFUSED)) : Optional.empty();
        }
        if (link.isBound() && !confirmed) {
            waits.add(unconfirmed(request.get()));
            return drain.withdraw();
        }
        if (drain.isComplete()) {
            return remove("");
        }
        return drain.isAbandoned()
                ? remove(", and accept the loss of the writes that have not arrived")
                : drain.proceed(waits);
    }

    private Optional<LinkPlan.Action> remove(String loss) {
        return Optional.of(new LinkPlan.Write(
                LinkChange.remove(ring, observation.spec().readOnly()),
                "remove link " + link.id() + (link.isSecondary() ? ", which promotes this cluster" : "") + loss));
    }

    /** Describes the change of the spec that requires the link's removal. A spec with role Secondary never does. */
    private Optional<String> request() {
        Link wanted = observation.spec().link();
        if (wanted == null) {
            return Optional.of("spec.link was removed");
        }
        if (wanted.role() == Link.Role.SECONDARY) {
            return Optional.empty();
        }
        if (link.isSecondary()) {
            return Optional.of("spec.link.role was changed to Primary");
        }
        if (LinkPlan.changesPrefixes(wanted, link)) {
            return Optional.of("spec.link.multiWriterPrefixes was changed");
        }
        return !link.isBound() && HeldSettings.changesPolicy(observation.requestedSpec(), ring)
                ? Optional.of("spec.conflictResolution was changed")
                : Optional.empty();
    }

    private @Nullable String annotation() {
        Map<String, String> annotations = observation.cluster().getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(Link.UNLINK_ANNOTATION);
    }

    private Wait unconfirmed(String request) {
        String other = annotation() == null ? "" : "; the annotation " + Link.UNLINK_ANNOTATION + " has another value";
        String effect = link.isSecondary()
                ? "promote this cluster, which makes the primary read-only,"
                : "end the link for good, after which the secondary must be promoted or recreated,";
        return new Wait(
                Check.UNLINK_NOT_CONFIRMED,
                "spec.link",
                request + ", but link " + link.id() + " keeps running until its removal is confirmed" + other,
                "revert spec.link to the values in status.link; or " + effect
                        + " with: kubectl annotate --overwrite kvc "
                        + observation.key().name() + " -n " + observation.key().namespace() + " "
                        + Link.UNLINK_ANNOTATION + "=" + link.id());
    }

    private static Wait stillLoading(String request) {
        return new Wait(
                Check.PROMOTION_REFUSED,
                "spec.link",
                request
                        + ", but this secondary cannot be promoted: its initial copy is incomplete, so it lacks an unknown part of the keys",
                "revert spec.link to the values in status.link, and promote the cluster after the copy; if the primary is lost, restore a backup into a new cluster");
    }
}
