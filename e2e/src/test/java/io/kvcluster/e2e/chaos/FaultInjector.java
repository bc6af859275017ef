package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.chaos.FaultKind.Lane;
import io.kvcluster.e2e.production.CrashWatch;
import io.kvcluster.e2e.testbed.Partition;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses node faults from a seed and injects them. Every possible type is used once before any repeats. Each fault is
 * undone, even after an exception.
 */
final class FaultInjector {
    /** Shorter than the peer connection timeout, so the held messages arrive late. */
    private static final Duration SHORT = Duration.ofSeconds(3);
    /** Longer than the peer connection timeout, so connections break. */
    private static final Duration LONG = Duration.ofSeconds(6);

    private static final Duration USUAL = Duration.ofSeconds(4);
    private static final int MAX_OFFSET_MILLIS = 1_500;
    private static final int MIN_OFFSET_MILLIS = 500;
    private static final int JUMPS = 3;

    private final ChaosState state;
    private final CrashWatch crashes;
    private final Target target;
    private final List<FaultKind> kinds;
    private final Random random;
    private final List<FaultKind> round = new ArrayList<>();

    FaultInjector(ChaosState state, CrashWatch crashes, List<FaultKind> kinds, long seed) {
        this.state = state;
        this.crashes = crashes;
        this.target = state.target;
        this.kinds = kinds.stream().filter(kind -> kind.lane() == Lane.NODES).toList();
        this.random = new Random(seed);
    }

    /**
     * The target of a fault.
     *
     * @param pods the affected pods: the chosen one first, then the others in its zone or on its machine
     */
    record Victim(String name, List<String> pods) {
        Victim {
            pods = List.copyOf(pods);
        }
    }

    /** Returns the next fault type that has an eligible victim. A type without one stays queued. */
    FaultKind nextKind(Ring ring) {
        Optional<FaultKind> possible = lastPossible(ring);
        if (possible.isEmpty()) {
            List<FaultKind> more = new ArrayList<>(kinds);
            more.removeAll(round);
            Collections.shuffle(more, random);
            round.addAll(more);
            possible = lastPossible(ring);
        }
        round.remove(possible.orElseThrow());
        return possible.get();
    }

    private Optional<FaultKind> lastPossible(Ring ring) {
        // A zone can be cut only while the cluster scales up, so it must not wait for its turn.
        return round.reversed().stream()
                .sorted(Comparator.comparing(kind -> kind != FaultKind.ZONE_CUT))
                .filter(kind -> !victims(kind, ring).isEmpty())
                .findFirst();
    }

    Victim victim(FaultKind kind, Ring ring) {
        List<Victim> victims = victims(kind, ring);
        return victims.get(random.nextInt(victims.size()));
    }

    /**
     * Returns the eligible victims. A fault may affect at most one source and one target replica of each partition.
     * Leaving nodes receive only faults that need no undo step.
     */
    private List<Victim> victims(FaultKind kind, Ring ring) {
        List<Victim> all = kind == FaultKind.ZONE_CUT ? zones(ring) : pods(kind, ring);
        boolean needsUndo = kind != FaultKind.KILL_9 && kind != FaultKind.POD_DELETE;
        return all.stream()
                .filter(victim -> !needsUndo || victim.pods().stream().noneMatch(state::isLeaving))
                .filter(victim -> victim.pods().size() == 1
                        || (state.hasOneReplicaPerZone() && holdAtMostOneReplicaPerPartition(ring, victim.pods())))
                .toList();
    }

    /** Returns the zones with more than one member. Isolating any other zone is the same as a partition of one node. */
    private static List<Victim> zones(Ring ring) {
        Map<String, List<String>> zones = present(ring)
                .filter(member -> !member.getZone().isEmpty())
                .collect(Collectors.groupingBy(
                        Member::getZone, TreeMap::new, Collectors.mapping(Member::getName, Collectors.toList())));
        return zones.entrySet().stream()
                .filter(zone -> zone.getValue().size() > 1)
                .map(zone -> new Victim(zone.getKey(), zone.getValue()))
                .toList();
    }

    private List<Victim> pods(FaultKind kind, Ring ring) {
        Set<String> names = present(ring).map(Member::getName).collect(Collectors.toCollection(TreeSet::new));
        List<Victim> pods = new ArrayList<>();
        for (String pod : names) {
            List<String> hit = new ArrayList<>(List.of(pod));
            if (kind.hitsMachine()) {
                target.podsOnSameMachine(pod).stream()
                        .filter(other -> !other.equals(pod) && names.contains(other))
                        .forEach(hit::add);
            }
            pods.add(new Victim(pod, hit));
        }
        return pods;
    }

    private static Stream<Member> present(Ring ring) {
        return ring.members().stream().filter(member -> member.getState() != MemberState.REPLACED);
    }

    private static boolean holdAtMostOneReplicaPerPartition(Ring ring, List<String> pods) {
        for (int p = 0; p < ring.partitions(); p++) {
            if (count(ring.replicas(p), pods) > 1 || count(ring.target(p), pods) > 1) {
                return false;
            }
        }
        return true;
    }

    private static long count(List<Member> members, List<String> pods) {
        return members.stream()
                .filter(member -> pods.contains(member.getName()))
                .count();
    }

    /** Injects and undoes the fault. Returns empty if the pod or its process was already gone. */
    Optional<FaultInterval> injectAndTime(FaultKind kind, Victim victim) {
        AtomicBoolean made = new AtomicBoolean(true);
        FaultInterval fault =
                FaultInterval.measure(kind.label() + " " + victim.name(), () -> made.set(inject(kind, victim.pods())));
        return made.get() ? Optional.of(fault) : Optional.empty();
    }

    private boolean inject(FaultKind kind, List<String> pods) {
        String pod = pods.getFirst();
        switch (kind) {
            case KILL_9 -> {
                AtomicBoolean killed = new AtomicBoolean();
                state.withApi(() -> killed.set(crashes.killing(Set.of(pod), () -> target.kill9(pod))));
                return killed.get();
            }
            case PAUSE -> during(USUAL, () -> target.pause(pod), () -> target.resume(pod));
            case PARTITION ->
                during(
                        random.nextBoolean() ? SHORT : LONG,
                        () -> target.partition(pod, Partition.BOTH_WAYS),
                        () -> target.heal(pod));
            case ONE_WAY_PARTITION -> {
                Partition way = random.nextBoolean() ? Partition.INCOMING : Partition.OUTGOING;
                during(random.nextBoolean() ? SHORT : LONG, () -> target.partition(pod, way), () -> target.heal(pod));
            }
            case ZONE_CUT -> cutAll(pods);
            case SLOW_LINK ->
                during(
                        USUAL,
                        () -> target.slowDown(pod, Duration.ofMillis(50 + random.nextInt(200))),
                        () -> target.heal(pod));
            case FULL_DISK -> during(USUAL, () -> target.fillDisk(pod), () -> target.freeDisk(pod));
            case CLOCK -> jump(pod);
            case NODE_LOSS -> during(LONG, () -> killMachine(pod), () -> target.startNode(pod));
            case POD_DELETE -> {
                return delete(pod);
            }
            case OPERATOR_KILL,
                    API_AWAY,
                    SCALE_UP,
                    SCALE_DOWN,
                    MORE_COPIES,
                    FEWER_COPIES,
                    QUORUMS,
                    ROLLING_RESTART,
                    MIXED_VERSIONS,
                    LOST_DISK -> throw new IllegalArgumentException(kind + " breaks no node");
        }
        return true;
    }

    private void killMachine(String pod) {
        crashes.killing(target.podsOnSameMachine(pod), () -> {
            target.killNode(pod);
            return true;
        });
    }

    private void cutAll(List<String> pods) {
        List<String> cut = new ArrayList<>();
        during(
                USUAL,
                () -> pods.forEach(pod -> {
                    cut.add(pod);
                    target.partition(pod, Partition.BOTH_WAYS);
                }),
                () -> cut.forEach(target::heal));
    }

    /** Deletes the pod gracefully, like {@code kubectl delete pod}. It restarts with its volume. */
    private boolean delete(String pod) {
        List<Pod> found = new ArrayList<>();
        state.withApi(() -> state.cluster.pod(pod).ifPresent(found::add));
        if (found.isEmpty()) {
            return false;
        }
        String uid = found.getFirst().getMetadata().getUid();
        state.withApi(() -> target.client().resource(found.getFirst()).delete());
        return state.await(
                pod + " is deleted",
                target.patience(),
                () -> state.cluster
                        .pod(pod)
                        .filter(now -> now.getMetadata().getUid().equals(uid))
                        .isEmpty());
    }

    /** Shifts the clock by several random offsets in either direction. Restoring it is one more jump. */
    private void jump(String pod) {
        try {
            for (int i = 0; i < JUMPS; i++) {
                int millis = random.nextInt(MIN_OFFSET_MILLIS, MAX_OFFSET_MILLIS + 1);
                Duration offset = Duration.ofMillis(random.nextBoolean() ? millis : -millis);
                state.withApi(() -> target.shiftClock(pod, offset));
                ChaosState.sleep(USUAL.dividedBy(JUMPS));
            }
        } finally {
            state.withApi(() -> target.shiftClock(pod, Duration.ZERO));
        }
    }

    private void during(Duration time, Runnable inject, Runnable undo) {
        try {
            state.withApi(inject);
            ChaosState.sleep(time);
        } finally {
            state.withApi(undo);
        }
    }
}
