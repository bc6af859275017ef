package io.kvcluster.node.access;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Refuses all client requests while the ring is loading, and once a forced recovery has excluded this node's store. The node's data is then incomplete, or no longer
 * belongs to the cluster. Thread-safe.
 */
public record RingGate(String name, RingKeeper keeper, KeyService next) implements KeyService {
    @Override
    public void submit(ClientRequest request) {
        Outcome.NotApplied refusal = refusal();
        if (refusal == null) {
            next.submit(request);
        } else {
            request.refuse(refusal);
        }
    }

    /** Retryable, because another node can serve the request, or this one can later. */
    private Outcome.@Nullable NotApplied refusal() {
        Ring ring = keeper.current();
        if (ring != null && ring.isLoading()) {
            return new Outcome.NotApplied(
                    Reason.LOADING,
                    true,
                    "the cluster is being "
                            + (ring.link().isSecondary() ? "copied from its primary" : "restored from a backup")
                            + " and serves no requests yet");
        }
        String exclusion = keeper.exclusionReason();
        return exclusion == null
                ? null
                : new Outcome.NotApplied(Reason.NO_RING, true, "node " + name + ": " + exclusion);
    }
}
