package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.ring.ProtocolLevel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Explains why pods are not created, do not start or keep exiting, based on StatefulSet events and on pod and container
 * states. Each wait includes the reason from Kubernetes and names the spec field to correct.
 */
final class PodProblems {
    private static final Set<String> IMAGE_PULL_REASONS =
            Set.of("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError");
    private static final Set<String> CONTAINER_START_REASONS =
            Set.of("CreateContainerConfigError", "CreateContainerError", "RunContainerError");
    private static final int MAX_MESSAGE_LENGTH = 400;

    /** The exit code after SIGKILL. A killed process cannot report a cause, so its last output is unrelated. */
    private static final int KILLED = 137;

    /** Leaves space for the image name and the remedy in an event of 1,000 characters. */
    private static final int MAX_PULL_ERROR_LENGTH = 650;

    private PodProblems() {}

    /**
     * @param cause omits the pod name, so that pods with the same cause are reported together
     * @param detail text that may differ between those pods; the first pod's is shown
     */
    private record PodProblem(Check check, String cause, String detail, String remedy) {
        PodProblem(Check check, String cause, String remedy) {
            this(check, cause, "", remedy);
        }

        PodProblem withoutDetail() {
            return new PodProblem(check, cause, remedy);
        }
    }

    static void plan(Observation observation, List<Wait> waits) {
        new TreeMap<>(observation.environment().podCreationErrors())
                .forEach((set, why) -> waits.add(new Wait(
                        Check.PODS_NOT_MADE,
                        "StatefulSet/" + set,
                        "failed to create pods of StatefulSet/" + set + ": " + truncate(why),
                        creationRemedy(why))));
        Map<PodProblem, List<String>> pods = new LinkedHashMap<>();
        Map<PodProblem, String> details = new HashMap<>();
        for (String name : observation.layout().pods()) {
            observation
                    .pod(name)
                    .filter(pod -> !pod.isReady() && pod.pod().getMetadata().getDeletionTimestamp() == null)
                    .filter(pod -> !observation.isWarmingUp(pod)) // it has recovered from its last exit
                    .flatMap(pod -> of(pod).map(problem -> withDowngradeAdvice(observation, pod, problem)))
                    .ifPresent(problem -> {
                        pods.computeIfAbsent(problem.withoutDetail(), _ -> new ArrayList<>())
                                .add(name);
                        details.putIfAbsent(problem.withoutDetail(), problem.detail());
                    });
        }
        pods.forEach((problem, names) -> waits.add(new Wait(
                problem.check(),
                "Pod/" + names.getFirst(),
                describe(problem, names) + details.getOrDefault(problem, ""),
                problem.remedy())));
    }

    /** A node of the previous release calls a ring with a protocol level damaged, and exits before it can report its release. */
    private static PodProblem withDowngradeAdvice(Observation observation, PodView pod, PodProblem problem) {
        boolean mayBeDowngraded = problem.check() == Check.POD_ENDS
                && observation
                        .ring()
                        .filter(ring -> !ring.level().equals(ProtocolLevel.OLDEST))
                        .isPresent()
                && observation.pods().values().stream()
                        .filter(PodView::isReady)
                        .anyMatch(other -> !image(other).equals(image(pod)));
        return mayBeDowngraded
                ? new PodProblem(
                        problem.check(),
                        problem.cause(),
                        "if the pod's new image is of release " + ProtocolLevel.OLDEST_RELEASE
                                + " or older, it cannot read the cluster's ring, and its volume is intact: set spec.image back. Otherwise "
                                + problem.remedy())
                : problem;
    }

    private static Optional<String> image(PodView pod) {
        return container(pod, Names.CONTAINER).map(Container::getImage).findFirst();
    }

    private static Stream<Container> container(PodView pod, String name) {
        return Stream.ofNullable(pod.pod().getSpec())
                .flatMap(spec -> spec.getContainers().stream())
                .filter(each -> each.getName().equals(name));
    }

    private static String describe(PodProblem problem, List<String> names) {
        String pods = names.getFirst() + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more");
        return problem.check() == Check.IMAGE_NOT_PULLED
                ? problem.cause() + " for " + pods
                : pods + ": " + problem.cause();
    }

    private static String creationRemedy(String why) {
        if (why.contains("pvc ") && why.contains(" is being deleted")) {
            return Wait.NO_ACTION
                    + "the pod is created when its old PVC is gone; if the PVC stays Terminating, check kubectl describe pvc";
        }
        return why.contains("quota")
                ? "raise the ResourceQuota, or reduce spec.resources or spec.replicas; a quota on limits requires spec.resources.limits"
                : "correct spec.resources, spec.podTemplate or the namespace policy, as the message indicates";
    }

    private static Optional<PodProblem> of(PodView pod) {
        PodStatus status = pod.pod().getStatus();
        return status == null
                ? Optional.empty()
                : Stream.concat(status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream())
                        .flatMap(container -> of(pod, container).stream())
                        .findFirst()
                        .or(() -> unscheduled(status));
    }

    private static Optional<PodProblem> of(PodView pod, ContainerStatus container) {
        Optional<ContainerStateWaiting> waiting =
                Optional.ofNullable(container.getState()).map(ContainerState::getWaiting);
        String reason = waiting.map(ContainerStateWaiting::getReason).orElse("");
        String message = waiting.map(ContainerStateWaiting::getMessage).orElse("");
        boolean own = Names.CONTAINER.equals(container.getName());
        if (IMAGE_PULL_REASONS.contains(reason)) {
            String field = own ? "spec.image" : "spec.podTemplate.spec.containers[" + container.getName() + "].image";
            return Optional.of(new PodProblem(
                    Check.IMAGE_NOT_PULLED,
                    "failed to pull image " + container.getImage() + " (" + reason + ")",
                    message.isEmpty() ? "" : ": " + truncatePullError(message),
                    "correct " + field
                            + ", or make sure that the image exists and the pod has credentials to pull it"));
        }
        if (CONTAINER_START_REASONS.contains(reason)) {
            return Optional.of(new PodProblem(
                    Check.POD_NOT_STARTED,
                    "failed to start container " + container.getName() + " (" + reason + "): " + truncate(message),
                    "correct spec.podTemplate, or create the object that it refers to"));
        }
        return lastFailure(container).map(end -> terminationProblem(pod, container, end));
    }

    /** Returns the container's latest failed termination, from its current or previous state. */
    private static Optional<ContainerStateTerminated> lastFailure(ContainerStatus container) {
        return Stream.of(container.getState(), container.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(end -> end != null && end.getExitCode() != null && end.getExitCode() != 0)
                .findFirst();
    }

    private static PodProblem terminationProblem(PodView pod, ContainerStatus container, ContainerStateTerminated end) {
        if ("OOMKilled".equals(end.getReason())) {
            return new PodProblem(
                    Check.POD_OUT_OF_MEMORY,
                    "container " + container.getName() + " was killed (OOMKilled) because it exceeded its memory limit"
                            + limit(pod, container.getName()),
                    "increase spec.resources.limits.memory, or the limit in spec.podTemplate"
                            + (Names.CONTAINER.equals(container.getName()) ? "; a node needs at least 512Mi" : ""));
        }
        String exit = "container " + container.getName() + " exited with code " + end.getExitCode();
        if (end.getExitCode() == KILLED) {
            return new PodProblem(
                    Check.POD_ENDS,
                    exit + " (SIGKILL)",
                    "Kubernetes restarts the container; if it is killed again, run kubectl describe pod " + pod.name()
                            + " and look for a failed probe or a lack of memory");
        }
        String last = Optional.ofNullable(end.getMessage()).orElse("").strip();
        return new PodProblem(
                Check.POD_ENDS,
                exit + (last.isEmpty() ? "" : ", last output: " + truncate(lastLine(last))),
                "fix the reported error; for the full log, run kubectl logs " + pod.name() + " --previous");
    }

    private static String limit(PodView pod, String container) {
        return container(pod, container)
                .filter(each ->
                        each.getResources() != null && each.getResources().getLimits() != null)
                .flatMap(each ->
                        Stream.ofNullable(each.getResources().getLimits().get("memory")))
                .map(limit -> ", " + limit)
                .findFirst()
                .orElse("");
    }

    private static Optional<PodProblem> unscheduled(PodStatus status) {
        return status.getConditions().stream()
                .filter(condition -> "PodScheduled".equals(condition.getType())
                        && "False".equals(condition.getStatus())
                        && "Unschedulable".equals(condition.getReason()))
                .findFirst()
                .map(PodCondition::getMessage)
                .map(why -> new PodProblem(
                        Check.POD_NOT_SCHEDULED, "cannot be scheduled: " + truncate(why), schedulingRemedy(why)));
    }

    private static String schedulingRemedy(String why) {
        if (why.contains("unbound") || why.contains("persistentvolumeclaim")) {
            return "check that spec.storage.storageClassName names a StorageClass that can provision volumes; see kubectl describe pvc";
        }
        if (why.contains("volume node affinity")) {
            return "add a schedulable Kubernetes node in the zone of the pod's volume";
        }
        return why.contains("Insufficient")
                ? "add Kubernetes nodes, or reduce spec.resources.requests"
                : "add Kubernetes nodes that match spec.topology.zones and spec.podTemplate (affinity, nodeSelector, tolerations)";
    }

    private static String lastLine(String text) {
        return text.lines().reduce((_, next) -> next).orElse("");
    }

    /** Shortens the middle, because the kubelet puts the root cause at the end of a chain of errors. */
    private static String truncatePullError(String text) {
        int head = MAX_PULL_ERROR_LENGTH / 4;
        return text.length() <= MAX_PULL_ERROR_LENGTH
                ? text
                : text.substring(0, head) + "…" + text.substring(text.length() - (MAX_PULL_ERROR_LENGTH - head));
    }

    private static String truncate(String text) {
        return text.length() <= MAX_MESSAGE_LENGTH ? text : text.substring(0, MAX_MESSAGE_LENGTH) + "…";
    }
}
