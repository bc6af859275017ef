package io.kvcluster.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.Blocker;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.crd.Operation;
import io.kvcluster.crd.RingStatus;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.EffectiveSpec;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Computes a cluster's status from an observation and the plan's waits. Pure. */
public final class StatusCalculator {
    private static final String NEXT_CHECK = "within 10s, and whenever something changes";

    private StatusCalculator() {}

    /**
     * @param working whether this reconciliation ran steps that move the cluster towards its spec
     * @param progress progress of the ring towards the spec
     */
    public static KvClusterStatus of(Observation world, List<Wait> waits, boolean working, MoveProgress progress) {
        KvClusterStatus before = world.cluster().getStatus();
        Optional<Ring> ring = world.ring();
        boolean wasAvailable = before != null && isAvailable(before);
        Optional<Health> health = ring.map(known -> Health.of(world, known, wasAvailable));
        List<MemberStatus> members = MemberStatuses.of(world, before);
        Conditions conditions = new Conditions(before, generation(world.cluster()), world.now());
        Optional<Operation> operation = OperationStatus.of(world, progress, before);
        // A newly started operator has no node reports yet, which must not change the reported health.
        boolean keeps = MemberStatuses.keepsAny(world, before);
        int pods = (int)
                world.pods().values().stream().filter(pod -> !pod.isLeaving()).count();
        int ready = (int) world.pods().values().stream()
                .filter(pod -> !pod.isLeaving() && pod.isReady())
                .count();
        List<Condition> all = new ArrayList<>();
        if (world.spec().stopped()) {
            all.addAll(conditions.stopped(world.pods().size()));
        } else {
            Condition available = kept(keeps, conditions, "Available", () -> conditions.available(ring, health));
            Condition progressing = conditions.progressing(working, waits, operation);
            Condition degraded = kept(keeps, conditions, "Degraded", () -> conditions.degraded(health, waits));
            boolean valid = world.effectiveSpec().problems().isEmpty();
            boolean podsReady = ready >= world.shape().pods().size();
            all.addAll(List.of(
                    conditions.ready(valid, podsReady, available, degraded, progressing),
                    available,
                    progressing,
                    degraded));
        }
        all.add(conditions.warning(world.effectiveSpec().problems(), Optional.of(world), waits));
        String versions = MemberStatuses.versions(world);
        return new KvClusterStatus(
                generation(world.cluster()),
                phase(world, all),
                pods,
                ready,
                ready + "/" + world.spec().replicas(),
                world.spec().readQuorum() + "/" + world.spec().writeQuorum(),
                health.flatMap(Health::leader).map(Member::getName).orElse(null),
                Labels.selectorText(world.key().name()),
                !versions.isEmpty() ? versions : before == null ? null : before.version(),
                ring.map(known -> new RingStatus(
                                known.epoch(),
                                known.clusterId(),
                                known.partitions(),
                                keeps && before != null && before.ring() != null
                                        ? before.ring().underReplicatedPartitions()
                                        : health.map(Health::underReplicated).orElse(0)))
                        .orElse(null),
                operation.orElse(null),
                members,
                all,
                blockers(before, waits, world.now()));
    }

    /** Returns the status of a cluster that has never had a valid spec. */
    public static KvClusterStatus invalid(KvCluster cluster, EffectiveSpec effectiveSpec, Instant now) {
        KvClusterStatus before = cluster.getStatus();
        Conditions conditions = new Conditions(before, generation(cluster), now);
        List<Wait> waits = List.of(
                new Wait(Check.INVALID_SPEC, "spec", String.join("; ", effectiveSpec.problems()), "correct the spec"));
        Condition available = conditions.available(Optional.empty(), Optional.empty());
        Condition progressing = conditions.progressing(false, waits, Optional.empty());
        Condition degraded = conditions.degraded(Optional.empty(), List.of());
        return new KvClusterStatus(
                generation(cluster),
                "Invalid",
                0,
                0,
                null,
                null,
                null,
                Labels.selectorText(cluster.getMetadata().getName()),
                null,
                null,
                null,
                List.of(),
                List.of(
                        conditions.ready(false, false, available, degraded, progressing),
                        available,
                        progressing,
                        degraded,
                        conditions.warning(effectiveSpec.problems(), Optional.empty(), List.of())),
                blockers(before, waits, now));
    }

    /** Whether the Available condition has the reason RecoveryRequired. */
    public static boolean requiresRecovery(Observation world, Ring ring) {
        return Health.of(world, ring, true)
                .outage()
                .filter(problem -> problem.reason().equals(Outage.Cause.RAFT_DATA_LOST.reason()))
                .isPresent();
    }

    /** Returns the number of members that the operator can reach. */
    public static int liveMembers(KvClusterStatus status) {
        return (int) status.members().stream().filter(MemberStatus::live).count();
    }

    /** Whether the Available condition is True. */
    public static boolean isAvailable(KvClusterStatus status) {
        return is(status.conditions(), "Available");
    }

    private static String phase(Observation world, List<Condition> conditions) {
        if (world.spec().paused()) {
            return "Paused";
        }
        if (world.spec().stopped()) {
            return world.pods().isEmpty() ? "Stopped" : "Stopping";
        }
        if (world.ring().isEmpty()) {
            return "Pending";
        }
        if (!is(conditions, "Available")) {
            return "Unavailable";
        }
        if (is(conditions, "Degraded")) {
            return "Degraded";
        }
        return is(conditions, "Progressing") || world.pods().values().stream().anyMatch(PodView::isLeaving)
                ? "Updating"
                : "Ready";
    }

    private static Condition kept(boolean keeps, Conditions conditions, String type, Supplier<Condition> calculated) {
        return (keeps ? conditions.kept(type) : Optional.<Condition>empty()).orElseGet(calculated);
    }

    private static boolean is(List<Condition> conditions, String type) {
        return conditions.stream()
                .anyMatch(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    private static List<Blocker> blockers(@Nullable KvClusterStatus before, List<Wait> waits, Instant now) {
        return waits.stream()
                .map(wait -> new Blocker(
                        wait.name(), wait.object(), wait.why(), since(before, wait, now), NEXT_CHECK, wait.remedy()))
                .toList();
    }

    private static String since(@Nullable KvClusterStatus before, Wait wait, Instant now) {
        return before == null
                ? now.truncatedTo(ChronoUnit.SECONDS).toString()
                : before.blockedBy().stream()
                        .filter(wait::isToldBy)
                        .map(Blocker::since)
                        .findFirst()
                        .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private static @Nullable Long generation(KvCluster cluster) {
        return cluster.getMetadata().getGeneration();
    }
}
