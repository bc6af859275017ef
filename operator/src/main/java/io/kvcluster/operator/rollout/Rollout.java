package io.kvcluster.operator.rollout;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.NodeStatefulSet;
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
import java.util.stream.Stream;

/** Decides which outdated pod restarts next. Pure. */
public final class Rollout {
    /** The decision about outdated pods. */
    public sealed interface Decision {}

    /** Every pod is as the spec wants it. */
    public record UpToDate() implements Decision {}

    /** @param serves the pod may serve clients: it is evicted then, so that disruption budgets can refuse */
    public record Restart(String pod, String uid, String reason, boolean serves) implements Decision {}

    public record Held(Wait reason) implements Decision {}

    /**
     * A restart that was asked for longer ago is not done any more: after an upgrade, an operator would else find requests of last
     * year.
     */
    private static final Duration RESTART_WISH = Duration.ofDays(1);

    /** Drivers that resize a file system in use do it within seconds. */
    private static final Duration RESIZE = Duration.ofMinutes(2);

    private final Observation world;
    private final String wanted;

    private Rollout(Observation world) {
        this.world = world;
        this.wanted = NodeStatefulSet.podHash(world.spec());
    }

    public static Decision next(Observation world) {
        return new Rollout(world).decide();
    }

    private Decision decide() {
        List<PodView> outdated = world.shape().pods().stream()
                .flatMap(name -> world.pod(name).stream())
                .filter(pod -> !pod.isLeaving() && isOutdated(pod) && !world.losesVolume(pod.name()))
                .sorted(Comparator.comparing(PodView::isReady)) // unhealthy ones first, else by name
                .toList();
        if (outdated.isEmpty()) {
            return oldAndIdle()
                    .<Decision>map(
                            pod -> idle(pod, "it does not start, and the template has changed since it was made"))
                    .orElseGet(UpToDate::new);
        }
        if (!templatesAreKnown()) {
            return held(
                    Check.TEMPLATE_NOT_APPLIED,
                    "StatefulSet",
                    "a pod deleted now would come back from the old template",
                    "the StatefulSet controller takes up the new template by itself");
        }
        Optional<PodView> idle =
                outdated.stream().filter(this::surelyServesNothing).findFirst();
        if (idle.isPresent()) {
            return idle(idle.get(), "its template is outdated and it serves nothing that a restart could interrupt");
        }
        return previousPod().<Decision>map(Held::new).orElseGet(() -> firstAllowed(outdated));
    }

    private String reason(PodView pod) {
        if (!wanted.equals(pod.podHash())) {
            return "its template is outdated";
        }
        return isToRestart(pod)
                ? "somebody asked for it"
                : "its volume has grown, and its file system does so at a start";
    }

    private boolean isOutdated(PodView pod) {
        return !wanted.equals(pod.podHash()) || isToRestart(pod) || world.growsAtStart(pod, RESIZE);
    }

    /** {@code kubectl rollout restart} leaves a time in the template, and expects pods that carry it. */
    private boolean isToRestart(PodView pod) {
        return world.statefulSets().stream()
                .filter(set -> Names.isPodOf(pod.name(), set.getMetadata().getName()))
                .map(set -> set.getSpec().getTemplate().getMetadata().getAnnotations())
                .flatMap(annotations ->
                        Stream.ofNullable(annotations == null ? null : annotations.get(Labels.RESTARTED_AT)))
                .anyMatch(time -> !time.equals(pod.restartedAt()) && isOfToday(time));
    }

    private boolean isOfToday(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().plus(RESTART_WISH).isAfter(world.now());
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    /**
     * A pod that is as the spec asks, but not as this version of the operator makes pods, for example with another default image. A
     * pod that serves, or is about to, is left alone until somebody restarts it. A pod that does not start may need just that
     * change.
     */
    private Optional<PodView> oldAndIdle() {
        return world.shape().pods().stream()
                .flatMap(name -> world.pod(name).stream())
                .filter(pod ->
                        !pod.isLeaving() && !pod.isReady() && pod.report().isEmpty() && surelyServesNothing(pod))
                .filter(pod -> !world.losesVolume(pod.name()))
                .filter(pod -> world.statefulSets().stream().anyMatch(set -> isOfOlderRevision(pod, set)))
                .findFirst();
    }

    private static boolean isOfOlderRevision(PodView pod, StatefulSet set) {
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

    /** The controller has to know the new template, or the deleted pod returns with the old one. */
    private boolean templatesAreKnown() {
        return world.statefulSets().stream()
                .filter(set -> set.getSpec().getReplicas() > 0)
                .allMatch(set -> wanted.equals(Objects.requireNonNullElse(
                                        set.getSpec()
                                                .getTemplate()
                                                .getMetadata()
                                                .getAnnotations(),
                                        Map.<String, String>of())
                                .get(Labels.POD_HASH))
                        && set.getStatus() != null
                        && Objects.equals(
                                set.getStatus().getObservedGeneration(),
                                set.getMetadata().getGeneration()));
    }

    /** Only a reported phase or a refused connection counts: a node that the operator cannot reach may well serve. */
    private boolean surelyServesNothing(PodView pod) {
        if (pod.report().isPresent()) {
            return pod.report().get().servesNothing();
        }
        boolean silent = pod.state().isEmpty()
                ? pod.address().isEmpty()
                : pod.state().get().liveness() == Liveness.DOWN;
        return silent && !pod.isReady();
    }

    /**
     * Pods restart one at a time: each restarted or missing pod has to be back first. Back means that its peers hear of it, since
     * quorums need it, and that Kubernetes counts it as ready, since the Service sends clients to ready pods only and disruption
     * budgets count them.
     */
    private Optional<Wait> previousPod() {
        for (String name : world.shape().pods()) {
            Optional<PodView> pod = world.pod(name);
            if (pod.isEmpty() || pod.get().isLeaving()) {
                return Optional.of(new Wait(
                        Check.POD_RESTARTING,
                        "Pod/" + name,
                        "pods restart one at a time, and " + name + " is not back yet",
                        "the pod starts; kubectl describe pod " + name + " says what it waits for"));
            }
            boolean behind = !isOutdated(pod.get())
                    && member(name)
                            .filter(member ->
                                    !world.hasLostStore(member) && !(pod.get().isReady() && world.isCaughtUp(member)))
                            .isPresent();
            if (behind) {
                return Optional.of(
                        new Wait(
                                Check.PREVIOUS_POD_CATCHING_UP,
                                "Pod/" + name,
                                "pods restart one at a time, and " + name
                                        + " does not serve yet, its peers do not hear of it, or Kubernetes does not count it as ready",
                                "the pod serves again and is ready; if its new template is wrong, correct the spec: that is applied at once"));
            }
        }
        return Optional.empty();
    }

    private Decision firstAllowed(List<PodView> outdated) {
        Optional<Wait> reason = Optional.empty();
        for (PodView pod : outdated) {
            Optional<Wait> obstacle = obstacle(pod);
            if (obstacle.isEmpty()) {
                return new Restart(
                        pod.name(), pod.uid(), reason(pod) + "; every partition it holds keeps its quorums", true);
            }
            reason = reason.isPresent() ? reason : obstacle;
        }
        return new Held(reason.orElseThrow());
    }

    /**
     * The reason why this pod may not restart now. The pod may serve, and without the ring nothing tells whose copies it holds.
     */
    private Optional<Wait> obstacle(PodView pod) {
        Optional<Ring> ring = world.ring();
        if (ring.isEmpty()) {
            return Optional.of(new Wait(
                    Check.RING_UNKNOWN,
                    "Pod/" + pod.name(),
                    "which partitions need " + pod.name() + " is not known while the ring is missing",
                    "the ring is found again, or made"));
        }
        Optional<Member> member = member(pod.name());
        if (member.isEmpty()) {
            return Optional.empty();
        }
        int lacking = 0;
        Optional<Lack> example = Optional.empty();
        List<Integer> held = ring.get().partitionsOf(member.get().getStoreId());
        for (int partition : held) {
            Optional<Lack> lack = lack(ring.get(), partition, member.get());
            lacking += lack.isPresent() ? 1 : 0;
            example = lack.isPresent() ? lack : example;
        }
        return example.isEmpty()
                ? ImpairedReplicas.obstacle(new ReplicaStates(world, ring.get()), member.get())
                : Optional.of(new Wait(
                        Check.QUORUM_RULE,
                        "Pod/" + pod.name(),
                        "without " + pod.name() + " " + lacking + " of its " + held.size()
                                + " partitions would have too few live replicas, for example partition "
                                + example.get().partition() + ": "
                                + example.get().live() + " others live, "
                                + example.get().required() + " required",
                        "the other replicas serve and reach each other again. If they are permanently lost, run kubectl kv recover "
                                + world.key().name()
                                + "; if the recovery needs the new template, run kubectl delete pod "
                                + pod.name() + " first"));
    }

    /** A partition of which too few replicas would be left. */
    private record Lack(int partition, long live, int required) {}

    /** Checks the replicas, and those that the partition moves to: writes need both. */
    private Optional<Lack> lack(Ring ring, int partition, Member leaving) {
        return lack(
                        partition,
                        ring.replicas(partition),
                        required(ring.replicas(partition).size(), ring.read(partition), ring.write(partition)),
                        leaving)
                .or(() -> lack(
                        partition,
                        ring.target(partition),
                        required(
                                ring.target(partition).size(), ring.targetRead(partition), ring.targetWrite(partition)),
                        leaving));
    }

    private Optional<Lack> lack(int partition, List<Member> replicas, int required, Member leaving) {
        boolean its = replicas.stream().anyMatch(replica -> replica.getIndex() == leaving.getIndex());
        long others = replicas.stream()
                .filter(replica -> replica.getIndex() != leaving.getIndex() && world.isCaughtUp(replica))
                .count();
        return its && others < required ? Optional.of(new Lack(partition, others, required)) : Optional.empty();
    }

    /**
     * The largest quorum, but never all: where quorums need every replica (one or two copies, or W = N) no restart could keep
     * them, so there it is enough that all others are live.
     */
    private static int required(int copies, int read, int write) {
        return Math.min(QuorumNeeds.largest(copies, read, write), copies - 1);
    }

    private Optional<Member> member(String pod) {
        return world.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(member -> member.getName().equals(pod) && member.getState() != MemberState.REPLACED)
                .findFirst();
    }

    private static Decision idle(PodView pod, String reason) {
        return new Restart(pod.name(), pod.uid(), reason, false);
    }

    private static Decision held(Check check, String object, String why, String remedy) {
        return new Held(new Wait(check, object, why, remedy));
    }
}
