package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.chaos.ClusterHealth.Shape;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.traffic.FaultInterval;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Applies changes in a cycle while the other lanes inject faults: scaling from three members to five or six and back, other
 * replication factors and quorums, single-leader mode, rolling restarts, mixed templates and a lost disk. Ring changes
 * deliberately overlap with node faults. Restarts and lost disks do not (see {@link ChaosState}).
 */
final class ChangeLane implements Runnable {
    static final Shape INITIAL_SHAPE = Shape.of(3, 3);
    private static final int MEMBERS = members();
    private static final Shape LARGE_SHAPE = Shape.of(MEMBERS, 3);
    private static final Shape FOUR_REPLICAS = Shape.of(MEMBERS, 4);
    private static final Shape OTHER_QUORUMS = new Shape(MEMBERS, 4, 2, 3);
    /** Single-leader mode, with read quorum 1 and write quorum 2. */
    private static final Shape SINGLE_LEADER_SHAPE = new Shape(3, 3, 1, 2);

    private static final Duration LIMIT =
            Duration.ofMinutes(8 * Settings.slowness()).plus(ChaosState.WARM_UP.multipliedBy(3));
    private static final Duration STEP_PAUSE = Duration.ofSeconds(1);
    private static final Duration SINGLE_LEADER_DURATION = Duration.ofSeconds(15);

    private static final List<FaultKind> RING_CHANGES = List.of(
            FaultKind.SCALE_UP, FaultKind.MORE_COPIES, FaultKind.QUORUMS, FaultKind.FEWER_COPIES, FaultKind.SCALE_DOWN);

    private final ChaosState state;
    private final Cluster cluster;
    private final Set<FaultKind> kinds;
    private final Restarts restarts;
    private final LostDisks disks;
    private final Random random;
    private final Set<String> initialPods;
    private Shape shape = INITIAL_SHAPE;

    ChangeLane(ChaosState state, List<FaultKind> kinds, long seed) {
        this.state = state;
        this.cluster = state.cluster;
        this.kinds = Set.copyOf(kinds);
        this.random = new Random(seed);
        this.restarts = new Restarts(state, LIMIT);
        this.disks = new LostDisks(state, LIMIT, random);
        this.initialPods = Set.copyOf(cluster.podNames());
    }

    private static int members() {
        long members = Settings.number("chaos.members", 6);
        if (members != 5 && members != 6) {
            throw new IllegalArgumentException("e2e.chaos.members is " + members + ", but must be 5 or 6");
        }
        return (int) members;
    }

    @Override
    public void run() {
        while (!state.isOver()) {
            if (state.isExtended() && RING_CHANGES.stream().allMatch(state::isInjectedOftenEnough)) {
                restartsAndDisks();
                continue;
            }
            step(FaultKind.SCALE_UP, this::scaleUp);
            boolean lostWhileLarge = random.nextBoolean();
            if (lostWhileLarge) {
                step(FaultKind.LOST_DISK, () -> disks.lose(shape));
            }
            step(FaultKind.MORE_COPIES, this::raiseReplicationFactor);
            step(FaultKind.QUORUMS, () -> quorums("2 and 3 of 4", "{\"read\": 2, \"write\": 3}", OTHER_QUORUMS));
            step(FaultKind.QUORUMS, () -> quorums("a majority of 4", "null", FOUR_REPLICAS));
            step(FaultKind.FEWER_COPIES, this::lowerReplicationFactor);
            step(FaultKind.SCALE_DOWN, this::scaleDown);
            step(FaultKind.SINGLE_LEADER, this::singleLeader);
            if (lostWhileLarge) {
                step(FaultKind.MIXED_VERSIONS, () -> restarts.mixed(INITIAL_SHAPE));
                step(FaultKind.ROLLING_RESTART, () -> restarts.rolling(INITIAL_SHAPE));
            } else {
                restartsAndDisks();
            }
        }
    }

    private void restartsAndDisks() {
        step(FaultKind.MIXED_VERSIONS, () -> restarts.mixed(INITIAL_SHAPE));
        step(FaultKind.LOST_DISK, () -> disks.lose(shape));
        step(FaultKind.ROLLING_RESTART, () -> restarts.rolling(INITIAL_SHAPE));
        ChaosState.sleep(STEP_PAUSE);
    }

    /** Runs a step. An extended run skips restarts, mode changes and lost disks that have already run often enough. */
    private void step(FaultKind kind, Runnable step) {
        boolean enough = state.isExtended() && !RING_CHANGES.contains(kind) && state.isInjectedOftenEnough(kind);
        if (kinds.contains(kind) && !enough && !state.isOver()) {
            state.progress.change(kind.label());
            step.run();
            state.progress.change("");
            ChaosState.sleep(STEP_PAUSE);
        }
    }

    /** A zone can be cut only at this stage, and node faults pause while the new members warm up. So the next step waits for the cut. */
    private void scaleUp() {
        long cuts = state.injections(FaultKind.ZONE_CUT);
        change(FaultKind.SCALE_UP, "3 to " + MEMBERS, this::addMembers, LARGE_SHAPE);
        if (kinds.contains(FaultKind.ZONE_CUT) && cuts < ChaosChecker.MIN_INJECTIONS) {
            state.await("a zone is cut", LIMIT, () -> state.isOver() || state.injections(FaultKind.ZONE_CUT) > cuts);
        }
    }

    /** The node lane waits only for the members of the ring, so it is held back until the new pods are members. */
    private void addMembers() {
        state.withNodeLock(() -> {
            patch("{\"replicas\": " + MEMBERS + "}");
            state.await("the new pods are members", LIMIT, () -> state.health.hasMembers(LARGE_SHAPE.members()));
        });
    }

    private void scaleDown() {
        state.withNodeLock(() -> {
            Set<String> more = new HashSet<>();
            state.withApi(() -> more.addAll(cluster.podNames()));
            more.removeAll(initialPods);
            state.leaving(more);
        });
        change(FaultKind.SCALE_DOWN, MEMBERS + " to 3", "{\"replicas\": 3}", INITIAL_SHAPE);
        state.leaving(Set.of());
    }

    private void raiseReplicationFactor() {
        state.withNodeLock(() -> state.setOneReplicaPerZone(false));
        change(FaultKind.MORE_COPIES, "3 to 4", "{\"replicationFactor\": 4}", FOUR_REPLICAS);
    }

    private void lowerReplicationFactor() {
        change(FaultKind.FEWER_COPIES, "4 to 3", "{\"replicationFactor\": 3}", LARGE_SHAPE);
        state.setOneReplicaPerZone(true);
    }

    private void singleLeader() {
        change(FaultKind.SINGLE_LEADER, "to SingleLeader", "{\"mode\": \"SingleLeader\"}", SINGLE_LEADER_SHAPE);
        ChaosState.sleep(SINGLE_LEADER_DURATION);
        change(FaultKind.SINGLE_LEADER, "to Leaderless", "{\"mode\": \"Leaderless\"}", INITIAL_SHAPE);
    }

    private void quorums(String what, String quorums, Shape wanted) {
        change(FaultKind.QUORUMS, what, "{\"quorums\": " + quorums + "}", wanted);
    }

    private void change(FaultKind kind, String subject, String spec, Shape wanted) {
        change(kind, subject, () -> patch(spec), wanted);
    }

    private void patch(String spec) {
        state.withApi(() -> cluster.patchSpec(spec));
    }

    private void change(FaultKind kind, String subject, Runnable begin, Shape wanted) {
        AtomicBoolean done = new AtomicBoolean();
        FaultInterval fault = FaultInterval.measure(kind.label(), () -> {
            begin.run();
            done.set(state.await(kind.label() + " is done", LIMIT, () -> state.health.hasShape(wanted)));
        });
        shape = wanted;
        if (done.get()) {
            state.recordFault(new InjectedFault(kind, subject, Set.of(), fault, InjectedFault.Recovery.NONE));
        }
    }

    /** Restores the initial shape, because a run can end at any step of the cycle. Returns false on timeout. */
    boolean restoreInitialShape() {
        if (!shape.equals(INITIAL_SHAPE)) {
            cluster.patchSpec(
                    "{\"mode\": \"Leaderless\", \"replicas\": 3, \"replicationFactor\": 3, \"quorums\": null}");
        }
        return state.await("back at three members", LIMIT, () -> state.health.hasShape(INITIAL_SHAPE))
                && state.awaitHealthy("the end");
    }

    /** Returns true if there are exactly {@code count} pods and all are ready. */
    static boolean areReady(List<Pod> pods, int count) {
        return pods.size() == count && pods.stream().allMatch(Cluster::isReady);
    }

    static Optional<Duration> since(FaultInterval fault) {
        return Optional.of(Duration.ofNanos(System.nanoTime() - fault.toNanos()));
    }
}
