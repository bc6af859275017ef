package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.resources.Labels;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A storage pod and the state of its node. */
public record PodView(Pod pod, Optional<WatchState> state) {
    public String name() {
        return pod.getMetadata().getName();
    }

    public String uid() {
        return pod.getMetadata().getUid();
    }

    public String zone() {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return labels == null ? "" : labels.getOrDefault(Labels.ZONE, "");
    }

    Optional<String> label(String key) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return Optional.ofNullable(labels == null ? null : labels.get(key));
    }

    /** Returns the Kubernetes node that the pod is scheduled on. */
    Optional<String> kubernetesNode() {
        return pod.getSpec() == null
                ? Optional.empty()
                : Optional.ofNullable(pod.getSpec().getNodeName());
    }

    /** Returns the annotation set by {@code kubectl rollout restart}, or null. */
    public @Nullable String restartedAt() {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(Labels.RESTARTED_AT);
    }

    public Optional<String> address() {
        return pod.getStatus() == null
                ? Optional.empty()
                : Optional.ofNullable(pod.getStatus().getPodIP());
    }

    public Optional<NodeTarget> target() {
        return address().map(ip -> new NodeTarget(name(), uid(), ip));
    }

    /** Returns whether the pod is terminating or has exited. Its reports are then ignored. */
    public boolean isTerminating() {
        return pod.getMetadata().getDeletionTimestamp() != null || hasExited();
    }

    public boolean isReady() {
        return pod.getStatus() != null
                && pod.getStatus().getConditions().stream()
                        .anyMatch(condition ->
                                "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    public @Nullable String podHash() {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(Labels.POD_HASH);
    }

    public boolean isUp() {
        return !isTerminating() && state.map(WatchState::isUp).orElse(false);
    }

    /** Returns whether the node has not been watched long enough to know its liveness. */
    public boolean isLivenessUnknown() {
        return !isTerminating()
                && address().isPresent()
                && state.map(known -> known.liveness() == Liveness.UNKNOWN).orElse(true);
    }

    /** Returns the last report, or empty unless the node is up. */
    public Optional<NodeReport> report() {
        return isUp() ? state.flatMap(WatchState::report) : Optional.empty();
    }

    /**
     * Returns the highest reported or acknowledged ring epoch, or 0 unless the node is up. Acknowledgements count
     * because rings can change faster than the one-second report interval.
     */
    public long ringEpoch() {
        long reported = report().map(NodeReport::ringEpoch).orElse(0L);
        long acknowledged = state.filter(_ -> isUp())
                .flatMap(WatchState::acknowledged)
                .map(known -> known.ring().epoch())
                .orElse(0L);
        return Math.max(reported, acknowledged);
    }

    private boolean hasExited() {
        String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return "Succeeded".equals(phase) || "Failed".equals(phase);
    }
}
