package io.kvcluster.node;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.coordinator.Coordination;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses all client requests while the ring is loading, and once a forced recovery has excluded this node's store. The node's data is then incomplete, or no longer
 * belongs to the cluster. Thread-safe.
 */
final class RingGate implements CommandHandler, KeyLister, KeyFinder, KeyWatcher {
    private final String name;
    private final RingKeeper keeper;
    private final Coordination coordination;
    private final KeyWatcher watches;

    RingGate(String name, RingKeeper keeper, Coordination coordination, KeyWatcher watches) {
        this.name = name;
        this.keeper = keeper;
        this.coordination = coordination;
        this.watches = watches;
    }

    @Override
    public void handle(Command command, Consumer<Outcome> done) {
        Outcome.NotApplied refusal = refusal();
        if (refusal == null) {
            coordination.handler().handle(command, done);
        } else {
            done.accept(refusal);
        }
    }

    @Override
    public void list(KeyLister.Query request, Consumer<KeyLister.Result> done) {
        Outcome.NotApplied refusal = refusal();
        if (refusal == null) {
            coordination.keys().list(request, done);
        } else {
            done.accept(new KeyLister.Result.Refused(refusal));
        }
    }

    @Override
    public void find(KeyFinder.Query request, Consumer<KeyFinder.Result> done) {
        Outcome.NotApplied refusal = refusal();
        if (refusal == null) {
            coordination.finder().find(request, done);
        } else {
            done.accept(new KeyFinder.Result.Refused(refusal));
        }
    }

    @Override
    public Subscription watch(KeyWatcher.Query query, Sink sink) {
        Outcome.NotApplied refusal = refusal();
        if (refusal == null) {
            return watches.watch(query, sink);
        }
        sink.fail(refusal);
        return Subscription.ENDED;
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
