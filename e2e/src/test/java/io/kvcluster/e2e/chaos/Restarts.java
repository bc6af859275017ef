package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.chaos.ClusterHealth.Shape;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.traffic.FaultInterval;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Changes the pod template. The rollout either completes normally or is held halfway, so that pods of both templates
 * run together during node faults.
 */
final class Restarts {
    private static final String ANNOTATION = "example.com/round";
    private static final Duration MIXED = Duration.ofSeconds(10);

    private final ChaosState state;
    private final Cluster cluster;
    private final Duration limit;
    private int round;

    Restarts(ChaosState state, Duration limit) {
        this.state = state;
        this.cluster = state.cluster;
        this.limit = limit;
    }

    void rolling(Shape shape) {
        state.withNodeLock(() -> {
            if (!state.awaitHealthy("the fault preceding a rolling restart")) {
                return;
            }
            AtomicBoolean done = new AtomicBoolean();
            FaultInterval fault = FaultInterval.measure("rolling restart", () -> {
                patch();
                done.set(awaitRolledOut(shape));
            });
            if (done.get() && state.awaitHealthy("a rolling restart")) {
                state.recordFault(new InjectedFault(
                        FaultKind.ROLLING_RESTART,
                        shape.members() + " pods",
                        Set.of(),
                        fault,
                        new InjectedFault.Recovery(ChangeLane.since(fault), Optional.empty())));
            }
        });
    }

    /**
     * Stops the operator as soon as one pod has the new template, and restarts it after a period of node faults. A pod
     * deleted during that period also gets the new template. If the target has a second image, the templates alternate
     * between the two.
     */
    void mixed(Shape shape) {
        state.withOperatorLock(() -> {
            AtomicLong updated = new AtomicLong();
            AtomicBoolean done = new AtomicBoolean();
            FaultInterval fault = FaultInterval.measure("mixed templates", () -> {
                state.withNodeLock(() -> updated.set(rollOutToTheFirst(shape)));
                if (updated.get() > 0 && updated.get() < shape.members()) {
                    state.progress.change("mixed templates, " + updated.get() + " of " + shape.members() + " new");
                    ChaosState.sleep(MIXED);
                }
                state.withNodeLock(() -> {
                    state.withApi(state.target::startOperator);
                    done.set(awaitRolledOut(shape) && state.awaitHealthy("mixed templates"));
                });
            });
            if (done.get() && updated.get() > 0 && updated.get() < shape.members()) {
                state.recordFault(new InjectedFault(
                        FaultKind.MIXED_VERSIONS,
                        updated.get() + " new of " + shape.members(),
                        Set.of(),
                        fault,
                        InjectedFault.Recovery.NONE));
            }
        });
    }

    /** Starts a rollout and leaves the operator stopped. Returns the number of updated pods, or 0 after a timeout. */
    private long rollOutToTheFirst(Shape shape) {
        if (!state.awaitHealthy("the fault preceding mixed templates")) {
            return 0;
        }
        patch();
        boolean one = state.await("the first pod with the new template", limit, () -> updated(cluster.pods()) > 0);
        state.withApi(state.target::stopOperator);
        boolean whole = one
                && state.await(
                        "every pod is back without the operator",
                        limit,
                        () -> ChangeLane.areReady(cluster.pods(), shape.members()))
                && state.awaitHealthy("the first pods with the new template");
        AtomicLong updated = new AtomicLong();
        state.withApi(() -> updated.set(updated(cluster.pods())));
        return whole ? updated.get() : 0;
    }

    private void patch() {
        round++;
        String image = state.target
                .otherNodeImage()
                .map(other -> ", \"image\": " + (round % 2 == 1 ? "\"" + other + "\"" : "null"))
                .orElse("");
        String template =
                "\"podTemplate\": {\"metadata\": {\"annotations\": {\"" + ANNOTATION + "\": \"" + round + "\"}}}";
        state.withApi(() -> cluster.patchSpec("{" + template + image + "}"));
    }

    private boolean awaitRolledOut(Shape shape) {
        return state.await("every pod has the new template", limit, () -> {
            List<Pod> pods = cluster.pods();
            return ChangeLane.areReady(pods, shape.members()) && updated(pods) == shape.members();
        });
    }

    private long updated(List<Pod> pods) {
        return pods.stream()
                .filter(pod -> Integer.toString(round)
                        .equals(Objects.requireNonNullElse(pod.getMetadata().getAnnotations(), Map.<String, String>of())
                                .get(ANNOTATION)))
                .count();
    }
}
