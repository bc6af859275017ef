package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.kvcluster.crd.Blocker;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.resources.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes pods that are starting or restarting from pods that have failed. It affects the wording of the status, and delays
 * the offer of a forced recovery. It permits no step.
 */
public final class Startup {
    /** Covers an image pull, the attachment of a volume and the recovery of a store. */
    static final Duration START_GRACE = Duration.ofMinutes(3);

    /** How long a symptom without a known cause may last before the operator warns or suggests a recovery. */
    public static final Duration SYMPTOM_GRACE = Duration.ofSeconds(30);

    /** Kubernetes timestamps have whole seconds, and come from other clocks. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private static final Set<String> NORMAL_WAITING_REASONS = Set.of("ContainerCreating", "PodInitializing");

    /** A normal start, restart or scale-up passes through these waits. */
    private static final Set<Check> TRANSIENT = Set.of(
            Check.MEMBER_HELD,
            Check.NO_PLACEMENT,
            Check.POD_NOT_DRAINED,
            Check.QUORUM_RULE,
            Check.RELEASE_UNKNOWN,
            Check.RING_NOT_ACKNOWLEDGED,
            Check.RING_OF_EARLIER_CLUSTER,
            Check.RING_UNKNOWN,
            Check.WAITING_FOR_MAJORITY,
            Check.WAITING_FOR_MEMBERS);

    /** Their remedies can discard data, so they are not shown while the wait is normal. */
    private static final Set<Check> SUGGESTING_RECOVERY =
            Set.of(Check.MEMBER_HELD, Check.QUORUM_RULE, Check.WAITING_FOR_MAJORITY);

    private Startup() {}

    /** Returns whether the pod is being replaced, or has begun to start recently and shows no sign of a failure. */
    public static boolean isStarting(Observation observation, String name) {
        Optional<Instant> down = downSince(observation, name);
        Optional<PodView> found = observation.pod(name);
        if (found.isEmpty()) {
            return observation.environment().podCreationErrors().isEmpty()
                    && isWithin(down.orElse(observation.now()), SYMPTOM_GRACE, observation);
        }
        PodView pod = found.get();
        ObjectMeta metadata = pod.pod().getMetadata();
        if (pod.isTerminating()) {
            // The pod of a dead Kubernetes node is deleted too, but long after it went down.
            // The kubelet's final delete sets the grace period to 0, and replaces the time of the first delete.
            Instant stopped = down.orElse(observation.now());
            return isWithin(stopped, START_GRACE, observation)
                    && time(metadata.getDeletionTimestamp())
                            .filter(_ -> !Objects.equals(metadata.getDeletionGracePeriodSeconds(), 0L))
                            .map(end -> end.minusSeconds(
                                    Objects.requireNonNullElse(metadata.getDeletionGracePeriodSeconds(), 0L)))
                            .filter(deleted -> deleted.isAfter(stopped.plus(TOLERANCE)))
                            .isEmpty();
        }
        return !hasFailed(pod)
                && recentStart(observation, pod)
                        .filter(start -> !hasFinishedStart(pod, start))
                        .isPresent();
    }

    /** Returns whether the pod's container was started within the grace period of a start. */
    public static boolean hasStartedRecently(Observation observation, String name) {
        return observation
                .pod(name)
                .flatMap(pod -> recentStart(observation, pod))
                .isPresent();
    }

    private static Optional<Instant> recentStart(Observation observation, PodView pod) {
        return startedAt(observation, pod).filter(start -> isWithin(start, START_GRACE, observation));
    }

    /** Replaces the remedy of each wait that is normal for now, so that it raises no event. It gets one if it outlasts the grace period. */
    public static List<Wait> withGracePeriod(Observation observation, List<Wait> waits) {
        if (observation.ring().stream().flatMap(ring -> ring.members().stream()).anyMatch(observation::hasLostStore)) {
            return waits;
        }
        List<String> absent = observation.layout().pods().stream()
                .filter(name -> observation
                        .pod(name)
                        .flatMap(PodView::report)
                        .filter(NodeReport::acceptsRings)
                        .isEmpty())
                .toList();
        boolean starting = !absent.isEmpty() && absent.stream().allMatch(name -> isStarting(observation, name));
        return waits.stream()
                .map(wait -> {
                    boolean normal = TRANSIENT.contains(wait.check())
                            ? isWithinGrace(observation, wait, starting)
                            : isProvisioning(wait) && isWithinGrace(observation, wait, false);
                    return normal && !wait.isRoutine()
                            ? wait.withRemedy(Wait.NO_ACTION + remedy(wait, starting))
                            : wait;
                })
                .toList();
    }

    private static String remedy(Wait wait, boolean starting) {
        return (starting ? "the pods are starting" : "this is normal for a short time")
                + (SUGGESTING_RECOVERY.contains(wait.check()) ? "" : ". If it lasts: " + wait.remedy());
    }

    /** A new pod waits briefly for its volume, or for its ServiceAccount. */
    private static boolean isProvisioning(Wait wait) {
        return (wait.check() == Check.POD_NOT_SCHEDULED && wait.message().contains("unbound immediate"))
                || (wait.check() == Check.PODS_NOT_MADE && wait.message().contains("error looking up service account"));
    }

    /** A wait that has been reported as a problem stays one. One that starting pods explain has a longer grace period. */
    private static boolean isWithinGrace(Observation observation, Wait wait, boolean starting) {
        Optional<Blocker> earlier = Stream.ofNullable(observation.cluster().getStatus())
                .flatMap(status -> status.blockedBy().stream())
                .filter(wait::matches)
                .findFirst();
        if (earlier.isEmpty()) {
            return true;
        }
        boolean justStarted = observation.pods().values().stream()
                .flatMap(pod -> pod.state().stream())
                .anyMatch(state -> state.isUp() && isWithin(state.since(), SYMPTOM_GRACE, observation));
        return String.valueOf(earlier.get().remedy()).startsWith(Wait.NO_ACTION)
                && (starting
                        || time(earlier.get().since())
                                .filter(since ->
                                        isWithin(since, justStarted ? START_GRACE : SYMPTOM_GRACE, observation))
                                .isPresent());
    }

    /** A node that has served since its start and is silent now has failed. */
    private static boolean hasFinishedStart(PodView pod, Instant start) {
        return pod.state()
                .filter(state -> state.lastReportAt()
                                .filter(start.plusSeconds(1)::isBefore)
                                .isPresent()
                        || state.isUp())
                .flatMap(WatchState::report)
                .filter(report ->
                        report.phase() != NodeReport.Phase.RECOVERING && !(pod.isUp() && report.waitsForRing()))
                .isPresent();
    }

    private static boolean hasFailed(PodView pod) {
        return Stream.ofNullable(pod.pod().getStatus())
                        .flatMap(status -> status.getConditions().stream())
                        .anyMatch(condition -> "Unschedulable".equals(condition.getReason()))
                || containers(pod)
                        .flatMap(container -> Stream.ofNullable(container.getState()))
                        .flatMap(state -> Stream.ofNullable(state.getWaiting()))
                        .anyMatch(waiting -> !NORMAL_WAITING_REASONS.contains(String.valueOf(waiting.getReason())))
                || containers(pod).anyMatch(Startup::crashesRepeatedly);
    }

    /** One restart is normal, for example after a reboot of the machine. */
    private static boolean crashesRepeatedly(ContainerStatus container) {
        return Objects.requireNonNullElse(container.getRestartCount(), 0) > 1
                && Optional.ofNullable(container.getLastState())
                        .map(ContainerState::getTerminated)
                        .flatMap(end -> time(end.getStartedAt())
                                .flatMap(start -> time(end.getFinishedAt()).filter(start.plus(SYMPTOM_GRACE)::isAfter)))
                        .isPresent();
    }

    /** After a reboot, an old pod gets a new container. That start is not recorded until the container runs. */
    private static Optional<Instant> startedAt(Observation observation, PodView pod) {
        Optional<Instant> created = time(pod.pod().getMetadata().getCreationTimestamp());
        if (containers(pod)
                .anyMatch(container ->
                        container.getState() != null && container.getState().getWaiting() != null)) {
            return Stream.of(
                            created,
                            observation.watchedSince(),
                            downSince(observation, pod.name()).or(() -> Optional.of(observation.now())))
                    .flatMap(Optional::stream)
                    .max(Comparator.naturalOrder());
        }
        return containers(pod)
                .filter(container -> Names.CONTAINER.equals(container.getName()))
                .flatMap(container -> Stream.ofNullable(container.getState()))
                .flatMap(state -> Stream.ofNullable(state.getRunning()))
                .flatMap(running -> time(running.getStartedAt()).stream())
                .findFirst()
                .or(() -> created);
    }

    private static Stream<ContainerStatus> containers(PodView pod) {
        return Stream.ofNullable(pod.pod().getStatus())
                .flatMap(status -> Stream.concat(
                        status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream()));
    }

    /** Empty if the previous status shows the member as live, or does not list it. */
    private static Optional<Instant> downSince(Observation observation, String name) {
        return Stream.ofNullable(observation.cluster().getStatus())
                .flatMap(status -> status.members().stream())
                .filter(member -> member.name().equals(name) && !member.live())
                .flatMap(member -> time(member.since()).stream())
                .findFirst();
    }

    private static boolean isWithin(Instant since, Duration grace, Observation observation) {
        return since.plus(grace).isAfter(observation.now());
    }

    private static Optional<Instant> time(@Nullable String text) {
        return Optional.ofNullable(text).map(Instant::parse);
    }
}
