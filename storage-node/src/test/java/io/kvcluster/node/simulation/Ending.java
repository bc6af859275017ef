package io.kvcluster.node.simulation;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the cluster after the faults have stopped. The first step that does not finish within a virtual minute is
 * reported as the violation.
 * <ol>
 * <li>Every partition makes progress, even while one machine is down.
 * <li>All machines that can serve do so, under the same ring.
 * <li>Every key is read. These reads become part of the checked history.
 * <li>No hints remain, no replica is suspect, and all replicas are equal. Hinted handoff alone must achieve this if no
 * process has exited; otherwise every pair of replicas is repaired.
 * <li>Tombstones are collected, every key reads as before, and a search finds exactly the keys that have values.
 * <li>Finished work holds no memory.
 * </ol>
 */
final class Ending {
    private static final long SECOND = 1_000_000_000L;
    private static final int MANY_NAMES = 1_000;
    /**
     * After this time, the clients' last requests have been applied or never will be. It is twice the longest deadline,
     * to allow for forwarding.
     */
    private static final long LATE_MILLIS = 1_500;

    /** Without PEER_OUTPUT, in which a feed always has a waiting poll. */
    private static final List<MemoryUse> TRANSIENT_MEMORY = List.of(
            MemoryUse.RESPONSES,
            MemoryUse.PEER_READS,
            MemoryUse.PEER_INPUT,
            MemoryUse.LISTINGS,
            MemoryUse.REPAIR,
            MemoryUse.COMPACTION);

    private final SimCluster cluster;
    private final SimOperator operator;
    private final Clients clients;
    private final Faults faults;
    private final Replicas replicas;

    Ending(SimCluster cluster, SimOperator operator, Clients clients, Faults faults) {
        this.cluster = cluster;
        this.operator = operator;
        this.clients = clients;
        this.faults = faults;
        this.replicas = new Replicas(cluster);
    }

    void run() {
        checkProgress();
        cluster.await("the cluster has converged", () -> cluster.converged(operator.epoch()));
        cluster.world.runForMillis(LATE_MILLIS);
        boolean readFirst = cluster.plan.seed() % 2 == 0;
        Map<String, TreeSet<String>> before = readFirst ? read() : Map.of();
        awaitReplicasEqual();
        if (!readFirst) {
            before = read();
        }
        awaitTombstonesCollected();
        Map<String, TreeSet<String>> last = read();
        checkUnchanged(before, last);
        checkSearch(last);
        awaitMemoryReturned();
    }

    private void awaitMemoryReturned() {
        for (SimMachine machine : cluster.serving()) {
            MemoryBudget memory = StrongScript.core(machine).memory();
            for (MemoryUse use : TRANSIENT_MEMORY) {
                cluster.await(
                        machine.name + " has returned its memory for " + use,
                        () -> memory.account(use).used() == 0
                                || !cluster.serving().contains(machine));
            }
        }
    }

    /** Checks that a search over all partitions finds exactly the keys that have values. */
    private void checkSearch(Map<String, TreeSet<String>> values) {
        if (!noDataLost()
                || cluster.plan.policy() == Policy.CHANGING
                || cluster.violation().isPresent()) {
            return;
        }
        SimMachine machine = cluster.serving().getFirst();
        KeyFinder.Query everyKey = new KeyFinder.Query(
                new byte[0], Optional.empty(), Limits.KEYS_PER_PAGE, machine.clock.nanos() + 10 * SECOND);
        KeyFinder.Result[] answer = new KeyFinder.Result[1];
        machine.find(everyKey, given -> answer[0] = given);
        cluster.await("a search is answered", () -> answer[0] != null);
        Set<String> found = answer[0] instanceof KeyFinder.Result.Page page
                ? page.keys().stream()
                        .map(key -> new String(key.bytes(), StandardCharsets.UTF_8))
                        .collect(Collectors.toSet())
                : Set.of();
        values.forEach((key, living) -> {
            if (!KeyKind.of(key).hasTtls() && found.contains(key) == living.isEmpty()) {
                cluster.reportViolation(
                        "key " + key + " has the values " + living + ", and a search answers " + answer[0]);
            }
        });
    }

    /** Compares only reads at level all, because a quorum read may miss writes made at a weaker level. */
    private void checkUnchanged(Map<String, TreeSet<String>> before, Map<String, TreeSet<String>> after) {
        if (!noDataLost()) {
            return;
        }
        after.forEach((key, values) -> {
            boolean expired = KeyKind.of(key).hasTtls() && values.isEmpty();
            if (cluster.violation().isEmpty() && !expired && !values.equals(before.get(key))) {
                cluster.reportViolation("key " + key + ": repair changed what is read: before " + before.get(key)
                        + ", after " + values);
            }
        });
    }

    private boolean noDataLost() {
        return cluster.machines.stream().noneMatch(machine -> machine.lostData || machine.failed);
    }

    /**
     * When the policy changes, only the newest version is compared. A change may expose other siblings, which is
     * harmless.
     */
    private TreeSet<String> valuesOf(SimOperation read) {
        if (cluster.plan.policy() != Policy.CHANGING) {
            return new TreeSet<>(read.elements());
        }
        String register = read.register();
        return register == null ? new TreeSet<>() : new TreeSet<>(Set.of(register));
    }

    /** Checks that every partition serves while a quorum is alive. */
    private void checkProgress() {
        List<SimMachine> sound = cluster.machines.stream()
                .filter(machine -> !machine.failed
                        && !machine.lostData
                        // with more fsync errors, the store may be about to fail
                        && machine.fsyncFailures <= Faults.MAX_FSYNC_ERRORS)
                .toList();
        boolean oneMayLack = cluster.plan.leaveOneOffline()
                && sound.size() == cluster.machines.size()
                && sound.getLast().ring() != null;
        Optional<SimMachine> away = oneMayLack ? Optional.of(sound.getLast()) : Optional.empty();
        faults.stop(away);
        cluster.await("a machine has a ring", () -> rings().findFirst().isPresent());
        List<SimMachine> there = cluster.serving().stream()
                .filter(machine -> away.filter(machine::equals).isEmpty())
                .toList();
        if (cluster.violation().isEmpty()) {
            awaitNoneLeft("every partition accepts a write and serves a read", clients.probe(probes(), there));
            cluster.reachedIf(away.isPresent(), Mark.WENT_ON_WITHOUT_ONE);
        }
        away.ifPresent(SimMachine::bringOnline);
    }

    private Stream<Ring> rings() {
        return cluster.serving().stream().flatMap(machine -> Stream.ofNullable(machine.ring()));
    }

    /** Returns one key of each partition. */
    private List<String> probes() {
        Ring ring = rings().findFirst().orElseThrow();
        Map<Integer, String> probes = new LinkedHashMap<>();
        for (int i = 0; i < MANY_NAMES && probes.size() < SimCluster.PARTITIONS; i++) {
            String key = KeyKind.probe(cluster.plan.policy(), i);
            probes.putIfAbsent(ring.partitionOf(key.getBytes(StandardCharsets.UTF_8)), key);
        }
        return new ArrayList<>(probes.values());
    }

    /** Reads every key at the strongest level that the remaining machines can serve, and returns the values by key. */
    private Map<String, TreeSet<String>> read() {
        ConsistencyLevel level = noDataLost() ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM;
        Map<String, TreeSet<String>> found = new LinkedHashMap<>();
        if (cluster.violation().isEmpty()) {
            clients.keys().forEach(key -> found.put(key, new TreeSet<>()));
            awaitNoneLeft(
                    "every key was read at " + level,
                    clients.readAll(level, cluster.serving(), read -> found.put(read.key, valuesOf(read))));
        }
        return found;
    }

    private void awaitNoneLeft(String what, IntSupplier left) {
        cluster.await(what, () -> left.getAsInt() == 0);
    }

    /**
     * Waits until the replicas are equal. If no process has exited, hints cover every missed write. A policy change
     * also requires anti-entropy repair, because two replicas may have merged the same versions under different
     * policies.
     */
    private void awaitReplicasEqual() {
        cluster.await("no hint is left", () -> replicas.hints() == 0);
        await("no replica is suspect", false, replicas::firstSuspect);
        // Runs with Raft groups last long enough that only some replicas may have collected a tombstone.
        boolean byHintsAlone = cluster.noProcessHasExited()
                && cluster.plan.policy() != Policy.CHANGING
                && !cluster.plan.policy().hasGroups();
        await(
                byHintsAlone ? "replicas are equal without a requested repair" : "replicas are equal",
                !byHintsAlone,
                replicas::difference);
        cluster.reachedIf(
                byHintsAlone
                        && cluster.plan.repairPlan().repairIntervalMillis() == SimPlan.RepairPlan.LONG_INTERVAL_MILLIS,
                Mark.EQUAL_BY_HINTS_ALONE);
    }

    /** If every replica is available, all tombstones that repair has covered must be collected. */
    private void awaitTombstonesCollected() {
        if (cluster.serving().size() == cluster.machines.size()) {
            // repair covers only records older than this lag
            cluster.world.runForMillis(cluster.plan.repairPlan().coverLagMillis());
            await("tombstones are collected", true, replicas::tombstone);
            await("replicas are equal after collection", true, replicas::difference);
        }
    }

    /** @param repair whether to trigger anti-entropy repair repeatedly while waiting */
    private void await(String what, boolean repair, Supplier<Optional<String>> wrong) {
        long[] next = {cluster.world.nanos()};
        cluster.await(
                what,
                () -> {
                    if (repair && cluster.world.nanos() >= next[0]) {
                        next[0] = cluster.world.nanos() + 3 * SECOND;
                        replicas.repairNow();
                    }
                    return wrong.get().isEmpty();
                },
                () -> wrong.get().orElse(""));
    }
}
