package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.chaos.ClusterHealth.Shape;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.proto.ring.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes a pod and its PVC. The pod restarts with an empty store, which replaces the lost one and is filled from the
 * other replicas. The operator automatically replaces only one store per hour, so this class confirms further
 * replacements as an administrator would.
 */
final class LostDisks {
    private final ChaosState state;
    private final Cluster cluster;
    private final Duration limit;
    private final Random random;

    LostDisks(ChaosState state, Duration limit, Random random) {
        this.state = state;
        this.cluster = state.cluster;
        this.limit = limit;
        this.random = random;
    }

    void lose(Shape shape) {
        state.withNodeLock(() -> {
            if (!state.awaitHealthy("the fault preceding a lost disk")) {
                return;
            }
            List<Member> members = new ArrayList<>();
            state.withApi(() -> members.addAll(cluster.ring().orElseThrow().members()));
            Member victim = members.get(random.nextInt(members.size()));
            AtomicBoolean done = new AtomicBoolean();
            FaultInterval fault = FaultInterval.measure("lost disk " + victim.getName(), () -> {
                state.withApi(() -> destroy(victim));
                done.set(state.await(
                        "the store " + victim.getStoreId() + " of " + victim.getName() + " is replaced",
                        limit,
                        () -> isReplaced(victim, shape)));
            });
            if (done.get() && state.awaitHealthy("a lost disk")) {
                state.recordFault(new InjectedFault(
                        FaultKind.LOST_DISK,
                        victim.getName(),
                        Set.of(),
                        fault,
                        new InjectedFault.Recovery(ChangeLane.since(fault), Optional.empty())));
            }
        });
    }

    private void destroy(Member victim) {
        cluster.deleteClaimOf(victim.getName());
        cluster.pod(victim.getName())
                .ifPresent(pod -> state.target.client().resource(pod).delete());
    }

    /** Confirms the loss of the data when {@code blockedBy} asks for that. */
    private boolean isReplaced(Member victim, Shape shape) {
        if (cluster.isReplacementLimited(victim.getName())) {
            cluster.confirmReplacement(victim.getStoreId());
        }
        return state.health.hasShape(shape)
                && cluster.ring().orElseThrow().member(victim.getStoreId()).isEmpty();
    }
}
