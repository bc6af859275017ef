package io.kvcluster.operator.observation;

import com.google.common.base.Strings;
import io.kvcluster.crd.ConflictResolution;
import io.kvcluster.crd.Consistency;
import io.kvcluster.crd.Durability;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Link;
import io.kvcluster.crd.LinkState;
import io.kvcluster.crd.Mode;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the settings that a link forbids, for as long as the link exists, and those that would discard siblings. They
 * are replaced in the observed spec, because they affect the pods as well as the ring.
 *
 * <p><b>Must</b>: a ring that keeps siblings does not follow the spec to LastWriterWins. Only the sibling check makes that
 * change (ADR 60).
 *
 * <p><b>Must</b>: the conflict policy does not change while the cluster is linked, or the clusters would not converge.
 *
 * <p><b>Must</b>: a cluster that imports uses neither single-leader mode nor the default level strong, because Raft must
 * not control imported keys. It syncs every write, because an acknowledged import is never sent again.
 */
public final class HeldSettings {
    private HeldSettings() {}

    static KvClusterSpec apply(KvClusterSpec spec, Optional<Ring> ring, @Nullable KvClusterStatus status) {
        Optional<Defaults> fixed = ring.filter(known -> known.link().exists() || discardsSiblings(spec, known))
                .map(Ring::defaults);
        boolean imports = ring.map(known -> known.link().imports())
                .orElseGet(() -> spec.hasLinkRole(Link.Role.SECONDARY) || reportsImports(status));
        if (fixed.isEmpty() && !imports) {
            return spec;
        }
        ConflictResolution policy = fixed.map(HeldSettings::policy).orElse(spec.conflictResolution());
        String resolver = fixed.isPresent() ? Strings.emptyToNull(fixed.get().getResolver()) : spec.resolver();
        boolean raft = !imports && policy == ConflictResolution.LAST_WRITER_WINS;
        return new KvClusterSpec(
                spec.replicas(),
                spec.replicationFactor(),
                spec.quorums(),
                raft ? spec.mode() : Mode.LEADERLESS,
                raft || spec.defaultConsistency() != Consistency.STRONG
                        ? spec.defaultConsistency()
                        : Consistency.QUORUM,
                policy,
                resolver,
                spec.partitions(),
                spec.topology(),
                spec.image(),
                spec.imagePullPolicy(),
                spec.podTemplate(),
                spec.resources(),
                spec.storage(),
                imports ? Durability.FSYNC : spec.durability(),
                imports ? null : spec.fsyncIntervalMillis(),
                spec.electionTimeoutMillis(),
                spec.warmUpSeconds(),
                spec.idempotencyPeriod(),
                spec.healing(),
                raft ? spec.faultInjection() : null,
                spec.backup(),
                spec.bootstrap(),
                spec.link(),
                spec.security(),
                policy == ConflictResolution.LAST_WRITER_WINS ? spec.resp() : null,
                spec.service(),
                spec.networkPolicy(),
                spec.commonMetadata(),
                spec.readOnly(),
                spec.paused(),
                spec.stopped());
    }

    /** While the ConfigMap has lost the ring, only the status remembers the link. */
    private static boolean reportsImports(@Nullable KvClusterStatus status) {
        LinkState link = status == null ? null : status.link();
        return link != null
                && (link.role() == Link.Role.SECONDARY
                        || !link.multiWriterPrefixes().isEmpty());
    }

    private static ConflictResolution policy(Defaults defaults) {
        return switch (defaults.getConflictResolution()) {
            case "Siblings" -> ConflictResolution.SIBLINGS;
            case "Custom" -> ConflictResolution.CUSTOM;
            default -> ConflictResolution.LAST_WRITER_WINS;
        };
    }

    /** Returns whether the spec asks for another conflict policy than the ring has. */
    public static boolean changesPolicy(KvClusterSpec spec, Ring ring) {
        return spec.conflictResolution() != policy(ring.defaults())
                || !Strings.nullToEmpty(spec.resolver()).equals(ring.defaults().getResolver());
    }

    /** Returns whether the spec asks for LastWriterWins, while the ring keeps siblings. */
    public static boolean discardsSiblings(KvClusterSpec spec, Ring ring) {
        return spec.conflictResolution() == ConflictResolution.LAST_WRITER_WINS && changesPolicy(spec, ring);
    }

    /** Returns a warning for each setting that is held. */
    public static List<Wait> warnings(Observation observation) {
        KvClusterSpec requested = observation.requestedSpec();
        KvClusterSpec used = observation.spec();
        List<Wait> waits = new ArrayList<>();
        observation
                .ring()
                .filter(ring -> ring.link().isBound() || ring.link().isSecondary())
                .filter(ring -> changesPolicy(requested, ring))
                .ifPresent(ring -> waits.add(new Wait(
                        Check.CHANGE_HELD,
                        "spec.conflictResolution",
                        "the conflict resolution stays "
                                + (ring.defaults().getConflictResolution() + " "
                                                + ring.defaults().getResolver())
                                        .strip()
                                + " while the cluster is linked, because clusters with different policies would not converge",
                        "revert spec.conflictResolution and spec.resolver, or remove the link")));
        String policy = "until the conflict resolution is LastWriterWins";
        String raft = observation.ring().filter(ring -> !ring.link().imports()).isPresent()
                ? policy
                : "while the cluster receives keys over a link, because Raft cannot control keys that another cluster writes";
        if (requested.mode() != used.mode()) {
            waits.add(held(observation, "spec.mode", "the mode stays Leaderless " + raft));
        }
        if (requested.defaultConsistency() != used.defaultConsistency()) {
            waits.add(held(
                    observation,
                    "spec.defaultConsistency",
                    "the default consistency level is Quorum instead of Strong " + raft));
        }
        if (requested.durability() != used.durability()) {
            waits.add(
                    held(
                            observation,
                            "spec.durability",
                            "the durability stays Fsync while the cluster receives keys over a link, because the other cluster does not resend acknowledged records"));
        }
        if (requested.resp() != null && used.resp() == null) {
            waits.add(held(observation, "spec.resp", "the Redis port stays closed " + policy));
        }
        return waits;
    }

    private static Wait held(Observation observation, String field, String why) {
        String event = observation.ring().filter(ring -> !ring.link().exists()).isPresent()
                ? "the change of spec.conflictResolution"
                : "a promotion or the removal of the link";
        return new Wait(
                Check.CHANGE_HELD,
                field,
                why,
                "keep " + field + " to have it applied after " + event + ", or revert it");
    }
}
