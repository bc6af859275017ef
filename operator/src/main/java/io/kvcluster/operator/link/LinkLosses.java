package io.kvcluster.operator.link;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.Ring;
import java.util.Optional;

/** The states of a link that only an administrator can end (ADR 44). Each remedy names the option that loses least first. */
final class LinkLosses {
    private LinkLosses() {}

    static Optional<Wait> diverged(Observation observation, Ring ring) {
        boolean diverged = ring.link().isDiverged()
                || (ring.link().isSecondary()
                        && observation.linkReports().values().stream().anyMatch(LinkStatus::getRemoteDataLost));
        return !diverged || isPromoted(observation)
                ? Optional.empty()
                : Optional.of(
                        new Wait(
                                Check.LINK_DIVERGED,
                                "spec.link",
                                "the primary has lost data in a forced recovery or a rollback of its volumes; the link has stopped, so that the secondary keeps its copy"
                                        + (ring.link().isRecopying() ? ", but the secondary has lost data too" : ""),
                                (ring.link().isRecopying()
                                                ? "if the primary has an archive, restore its backup before-recovery-EPOCH, which kv backup --list names. Otherwise "
                                                : "")
                                        + "compare the clusters with kv verify --against, and save the keys that only one has with kv export. Then run kv promote --lose-undelivered-writes on the secondary to keep its data; or run kv unlink on the primary to keep the primary's, and recreate the secondary"));
    }

    static boolean isPromoted(Observation observation) {
        return observation.linkReports().values().stream().anyMatch(LinkStatus::getPromoted);
    }

    static Optional<Wait> promoted(Observation observation) {
        return !isPromoted(observation)
                ? Optional.empty()
                : Optional.of(
                        new Wait(
                                Check.SECONDARY_PROMOTED,
                                "spec.link",
                                "the secondary was promoted, so this cluster refuses writes and strong reads",
                                "point the clients to the promoted cluster and follow the failback runbook; or, to run both clusters independently, run kv unlink on this one"));
    }
}
