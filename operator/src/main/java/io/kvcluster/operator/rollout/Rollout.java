package io.kvcluster.operator.rollout;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.PodSecurity;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which outdated pod restarts next. Pure. */
public final class Rollout {
    public sealed interface Decision {}

    /** Every pod matches the spec. */
    public record UpToDate() implements Decision {}

    /** @param serves whether the pod may be serving clients; if so it is evicted, which respects disruption budgets */
    public record Restart(String pod, String uid, String reason, boolean serves) implements Decision {}

    public record Blocked(Wait reason) implements Decision {}

    /** Older restart requests are ignored, so that an upgraded operator does not act on long-forgotten ones. */
    private static final Duration RESTART_REQUEST_TTL = Duration.ofDays(1);

    /** Time allowed for an online file system resize, which normally takes seconds. */
    private static final Duration ONLINE_RESIZE_TIMEOUT = Duration.ofMinutes(2);

    private final Observation observation;
    private final String desiredPodHash;
    private final Set<String> currentPodHashes;

    private Rollout(Observation observation) {
        this.observation = observation;
        this.desiredPodHash = NodeStatefulSet.podHash(observation.spec());
        this.currentPodHashes = NodeStatefulSet.currentPodHashes(observation.spec());
    }

    public static Decision next(Observation observation) {
        return new Rollout(observation).decide();
    }

    private Decision decide() {
        List<PodView> outdated = observation.layout().pods().stream()
                .flatMap(name -> observation.pod(name).stream())
                .filter(pod -> !pod.isTerminating() && isOutdated(pod) && !observation.isPvcTerminating(pod.name()))
                .sorted(Comparator.comparing(PodView::isReady)) // unready pods first, then by name
                .toList();
        if (outdated.isEmpty()) {
            return failingPodWithOldRevision()
                    .<Decision>map(pod -> restartIdle(
                            pod, "its node is not running, and the template has changed since it was created"))
                    .orElseGet(UpToDate::new);
        }
        if (!templatesAreObserved()) {
            return blocked(
                    Check.TEMPLATE_NOT_APPLIED,
                    "StatefulSet",
                    "the StatefulSet controller has not observed the new template, so a restarted pod would use the old one",
                    "wait for the StatefulSet controller");
        }
        Optional<PodView> idle = outdated.stream().filter(this::isKnownIdle).findFirst();
        if (idle.isPresent()) {
            return restartIdle(idle.get(), "its template is outdated and it is not serving requests");
        }
        List<PodView> warming = observation.pods().values().stream()
                .filter(observation::isWarmingUp)
                .sorted(Comparator.comparing(PodView::name))
                .toList();
        // An outdated pod need not finish its warm-up, but no other pod may stop before it.
        if (warming.size() > 1 || !outdated.containsAll(warming)) {
            String name = warming.getFirst().name();
            return blocked(
                    Check.PREVIOUS_POD_CATCHING_UP,
                    "Pod/" + name,
                    "pods restart one at a time, and " + name + " is warming up",
                    Wait.NO_ACTION + "the warm-up ends at the latest after spec.warmUpSeconds (default 120)");
        }
        return waitForPreviousPod()
                .<Decision>map(Blocked::new)
                .orElseGet(() -> firstAllowed(warming.isEmpty() ? outdated : warming));
    }

    private String reason(PodView pod) {
        if (!currentPodHashes.contains(pod.podHash())) {
            return "its template is outdated";
        }
        if (!hasArchives(pod.pod().getMetadata())) {
            return "its archive settings are outdated";
        }
        if (lacksSecurityVolume(pod.pod().getSpec())) {
            return "it lacks the security volume";
        }
        return isRestartRequested(pod)
                ? "a restart was requested"
                : "its volume was resized, and the file system resize requires a restart";
    }

    private boolean isOutdated(PodView pod) {
        return !currentPodHashes.contains(pod.podHash())
                || !hasArchives(pod.pod().getMetadata())
                || lacksSecurityVolume(pod.pod().getSpec())
                || isRestartRequested(pod)
                || observation.needsRestartToResize(pod, ONLINE_RESIZE_TIMEOUT);
    }

    private boolean lacksSecurityVolume(@Nullable PodSpec pod) {
        return observation.security().restartsPods() && !PodSecurity.isMountedIn(pod);
    }

    private boolean hasArchives(ObjectMeta metadata) {
        return new Archives(observation).areCurrentIn(metadata);
    }

    /** Returns whether the template has a recent {@code kubectl rollout restart} time that the pod lacks. */
    private boolean isRestartRequested(PodView pod) {
        return observation.statefulSets().stream()
                .filter(set -> Names.isPodOf(pod.name(), set.getMetadata().getName()))
                .map(set -> set.getSpec().getTemplate().getMetadata().getAnnotations())
                .flatMap(annotations ->
                        Stream.ofNullable(annotations == null ? null : annotations.get(Labels.RESTARTED_AT)))
                .anyMatch(time -> !time.equals(pod.restartedAt()) && isRecent(time));
    }

    private boolean isRecent(String time) {
        try {
            return OffsetDateTime.parse(time)
                    .toInstant()
                    .plus(RESTART_REQUEST_TTL)
                    .isAfter(observation.now());
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    /**
     * Finds a pod that fails to start and that matches the spec but not this operator release's template, for example
     * its default image. The new template may fix it. Working pods are not restarted for such differences.
     */
    private Optional<PodView> failingPodWithOldRevision() {
        return observation.layout().pods().stream()
                .flatMap(name -> observation.pod(name).stream())
                .filter(pod ->
                        !pod.isTerminating() && !pod.isReady() && pod.report().isEmpty() && isKnownIdle(pod))
                .filter(pod -> !observation.isPvcTerminating(pod.name()))
                .filter(pod -> observation.statefulSets().stream().anyMatch(set -> hasOlderRevision(pod, set)))
                .findFirst();
    }

    private static boolean hasOlderRevision(PodView pod, StatefulSet set) {
        String revision = pod.pod().getMetadata().getLabels().get("controller-revision-hash");
        return Names.isPodOf(pod.name(), set.getMetadata().getName())
                && revision != null
                && set.getStatus() != null
                && Objects.equals(
                        set.getStatus().getObservedGeneration(),
                        set.getMetadata().getGeneration())
                && set.getStatus().getUpdateRevision() != null
                && !revision.equals(set.getStatus().getUpdateRevision());
    }

    /**
     * Returns whether the StatefulSet controller has observed the new template. Until then a deleted pod returns with
     * the old one.
     */
    private boolean templatesAreObserved() {
        return observation.statefulSets().stream()
                .filter(set -> set.getSpec().getReplicas() > 0)
                .allMatch(set -> desiredPodHash.equals(Objects.requireNonNullElse(
                                        set.getSpec()
                                                .getTemplate()
                                                .getMetadata()
                                                .getAnnotations(),
                                        Map.<String, String>of())
                                .get(Labels.POD_HASH))
                        && hasArchives(set.getSpec().getTemplate().getMetadata())
                        && !lacksSecurityVolume(set.getSpec().getTemplate().getSpec())
                        && set.getStatus() != null
                        && Objects.equals(
                                set.getStatus().getObservedGeneration(),
                                set.getMetadata().getGeneration()));
    }

    /**
     * Requires a reported phase, or a pod that is both down and unready. A node that only the operator cannot reach may
     * still be serving.
     */
    private boolean isKnownIdle(PodView pod) {
        if (pod.report().isPresent()) {
            return pod.report().get().servesNothing();
        }
        boolean silent = pod.state().isEmpty()
                ? pod.address().isEmpty()
                : pod.state().get().liveness() == Liveness.DOWN;
        return silent && !pod.isReady();
    }

    /**
     * Returns a wait until every restarted or missing pod is back. Its peers must reach it, for quorums, and it must be
     * Ready, for Service routing and disruption budgets.
     */
    private Optional<Wait> waitForPreviousPod() {
        for (String name : observation.layout().pods()) {
            Optional<PodView> pod = observation.pod(name);
            if (pod.isEmpty() || pod.get().isTerminating()) {
                return Optional.of(new Wait(
                        Check.POD_RESTARTING,
                        "Pod/" + name,
                        "pods restart one at a time, and " + name + " has not restarted yet",
                        "wait for the pod to start; if it does not, check kubectl describe pod " + name));
            }
            boolean behind = !isOutdated(pod.get())
                    && member(name)
                            .filter(member -> !observation.hasLostStore(member)
                                    && !(pod.get().isReady()
                                            && observation.isCaughtUp(member)
                                            && !lacksRaftEntries(member)))
                            .isPresent();
            if (behind) {
                return Optional.of(
                        new Wait(
                                Check.PREVIOUS_POD_CATCHING_UP,
                                "Pod/" + name,
                                "pods restart one at a time, and " + name
                                        + " is not yet serving, reachable by its peers, caught up and Ready",
                                "wait for the pod; if its new template is broken, correct the spec, which takes effect immediately"));
            }
        }
        return Optional.empty();
    }

    private boolean lacksRaftEntries(Member member) {
        return observation
                .report(member)
                .flatMap(NodeReport::health)
                .filter(NodeReport.PartitionHealth::catchingUp)
                .isPresent();
    }

    private Decision firstAllowed(List<PodView> outdated) {
        Optional<Wait> reason = Optional.empty();
        for (PodView pod : outdated) {
            Optional<Wait> obstacle = obstacle(pod);
            if (obstacle.isEmpty()) {
                return new Restart(
                        pod.name(), pod.uid(), reason(pod) + "; all of its partitions keep their quorums", true);
            }
            reason = reason.isPresent() ? reason : obstacle;
        }
        return new Blocked(reason.orElseThrow());
    }

    /**
     * Returns the reason why this pod cannot restart now. Without a ring its partitions are unknown, so the restart is
     * blocked.
     */
    private Optional<Wait> obstacle(PodView pod) {
        Optional<Ring> ring = observation.ring();
        if (ring.isEmpty()) {
            return Optional.of(new Wait(
                    Check.RING_UNKNOWN,
                    "Pod/" + pod.name(),
                    "cannot restart " + pod.name() + " safely: the ring is missing, so its partitions are unknown",
                    "wait until the ring is restored or created"));
        }
        Optional<Member> member = member(pod.name());
        if (member.isEmpty()) {
            return Optional.empty();
        }
        int lacking = 0;
        Optional<Shortfall> example = Optional.empty();
        List<Integer> held = ring.get().partitionsOf(member.get().getStoreId());
        for (int partition : held) {
            Optional<Shortfall> lack = shortfall(ring.get(), partition, member.get());
            lacking += lack.isPresent() ? 1 : 0;
            example = lack.isPresent() ? lack : example;
        }
        return example.isEmpty()
                ? ImpairedReplicas.obstacle(new ReplicaStates(observation, ring.get()), member.get())
                : Optional.of(new Wait(
                        Check.QUORUM_RULE,
                        "Pod/" + pod.name(),
                        "without " + pod.name() + " " + lacking + " of its " + held.size()
                                + " partitions would have too few live replicas, for example partition "
                                + example.get().partition() + ": "
                                + example.get().live() + " others live, "
                                + example.get().required() + " required",
                        "restore the other replicas and their connectivity. If they are permanently lost, run kubectl kv recover "
                                + observation.key().name()
                                + " -n " + observation.key().namespace()
                                + "; if the recovery needs the new template, run kubectl delete pod "
                                + pod.name() + " -n " + observation.key().namespace() + " first"));
    }

    /** A partition that would have too few live replicas. */
    private record Shortfall(int partition, long live, int required) {}

    /** Checks both source and target replicas, because writes during a move need both. */
    private Optional<Shortfall> shortfall(Ring ring, int partition, Member leaving) {
        return shortfall(
                        partition,
                        ring.replicas(partition),
                        required(ring.replicas(partition).size(), ring.read(partition), ring.write(partition)),
                        leaving)
                .or(() -> shortfall(
                        partition,
                        ring.target(partition),
                        required(
                                ring.target(partition).size(), ring.targetRead(partition), ring.targetWrite(partition)),
                        leaving));
    }

    private Optional<Shortfall> shortfall(int partition, List<Member> replicas, int required, Member leaving) {
        boolean other = replicas.stream().anyMatch(replica -> replica.getIndex() == leaving.getIndex());
        long others = replicas.stream()
                .filter(replica -> replica.getIndex() != leaving.getIndex() && observation.isCaughtUp(replica))
                .count();
        return other && others < required ? Optional.of(new Shortfall(partition, others, required)) : Optional.empty();
    }

    /**
     * Returns the largest quorum, capped at all other replicas. If a quorum needs every replica (replication factor 1
     * or 2, or W = N), no restart could preserve it.
     */
    private static int required(int copies, int read, int write) {
        return Math.min(QuorumNeeds.largest(copies, read, write), copies - 1);
    }

    private Optional<Member> member(String pod) {
        return observation.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(member -> member.getName().equals(pod) && member.getState() != MemberState.REPLACED)
                .findFirst();
    }

    private static Decision restartIdle(PodView pod, String reason) {
        return new Restart(pod.name(), pod.uid(), reason, false);
    }

    private static Decision blocked(Check check, String object, String why, String remedy) {
        return new Blocked(new Wait(check, object, why, remedy));
    }
}
