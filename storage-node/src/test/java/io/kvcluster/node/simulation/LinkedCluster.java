package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredLink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One cluster of a {@link LinkSimulation}, with its operator, clients, watches and faults. */
final class LinkedCluster {
    private static final long SECOND = 1_000_000_000L;
    private static final long LIVENESS_SECONDS = 120;

    final SimCluster cluster;
    final MovingOperator operator;
    final SimLinkOperator link;
    final Clients clients;
    final Replicas replicas;

    private final LinkPlan.Side side;
    private final Faults faults;
    private final List<SimWatcher> watchers = new ArrayList<>();

    /** @param firstNumber see {@link Clients#Clients(SimCluster, long, Clients.Traffic)} */
    LinkedCluster(LinkPlan.Side side, Site site, DesiredLink desired, long firstNumber, Clients.Traffic traffic) {
        this.side = side;
        this.cluster = new SimCluster(
                side.plan(),
                NodeComponents.PRODUCTION,
                NodeSetup.DEFAULT.with(side.feed()).at(site),
                false);
        cluster.replacesMembers = side.heals();
        cluster.sharesLogs = SimHandovers.isWantedBy(side.plan().seed());
        cluster.machines.forEach(machine -> machine.receivesMoves = true);
        this.operator = new MovingOperator(cluster, MoveFault.NONE, false);
        this.link = new SimLinkOperator(cluster, operator, desired);
        this.clients = new Clients(cluster, firstNumber, traffic);
        this.replicas = new Replicas(cluster);
        this.faults = new Faults(cluster, _ -> {});
    }

    void boot() {
        int majority = side.factor() / 2 + 1;
        operator.setDesired(side.plan().nodes(), side.factor(), majority, majority);
        if (side.plan().policy() == Policy.MODES) {
            operator.setSingleLeaderMode(majority);
        }
        operator.settle();
        cluster.machines.forEach(SimMachine::boot);
        operator.start();
        cluster.await(
                "every machine has a ring",
                () -> cluster.machines.stream().allMatch(machine -> machine.ring() != null));
    }

    Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }

    String name() {
        return cluster.setup.site().orElseThrow().name();
    }

    // --- faults

    void startFaults() {
        faults.start();
        if (side.moves()) {
            operator.resumeChanges();
        }
    }

    void stopFaults() {
        faults.stop(Optional.empty());
        operator.settle();
        operator.setPaused(false);
        link.setPaused(false);
    }

    /** Stops every machine until {@link #stopFaults}. */
    void destroy() {
        stopFaults();
        operator.setPaused(true);
        cluster.machines.forEach(SimMachine::takeOffline);
    }

    /** The machines that may have lost writes that only they held, as in {@link MovingSimulation}. */
    Set<String> damaged() {
        boolean lost = cluster.machines.stream().anyMatch(machine -> machine.lostData || machine.failed);
        return cluster.machines.stream()
                .filter(machine -> lost || machine.emptied || machine.replacedWhileUnreachable)
                .map(machine -> machine.name)
                .collect(Collectors.toSet());
    }

    // --- watches

    void startWatch() {
        SimWatcher watcher = new SimWatcher(
                cluster, name() + "-watch-" + watchers.size(), KeyRange.withPrefix(new byte[0]), true, clients::keys);
        watchers.add(watcher);
        watcher.connect();
    }

    /** Requires that the cache of each watch becomes equal to the store. */
    void finishWatches() {
        if (!watchers.isEmpty()) {
            watchers.forEach(SimWatcher::stopFaults);
            cluster.await(
                    "every watch of " + name() + " is synced",
                    () -> watchers.stream().allMatch(SimWatcher::isSynced));
            FeedSimulation.awaitCachesEqualStore(cluster, clients, watchers, cluster.members());
            watchers.forEach(SimWatcher::close);
        }
    }

    /** The clients' operations and the watches' events, in the order in which they began. */
    List<SimOperation> history() {
        return Stream.concat(
                        clients.operations.stream(), watchers.stream().flatMap(watcher -> watcher.reads().stream()))
                .sorted(Comparator.comparingLong(operation -> operation.invoked))
                .toList();
    }

    // --- waiting

    void awaitClients() {
        cluster.await("the clients of " + name() + " are done", LIVENESS_SECONDS, clients::finished, () -> "");
    }

    void awaitSettled() {
        Convergence convergence = new Convergence(cluster, operator);
        cluster.await(
                name() + " has settled",
                LIVENESS_SECONDS,
                () -> convergence.obstacle().isEmpty(),
                () -> convergence.obstacle().orElse(""));
    }

    /** Reads every key at quorum, and returns the reads by key. */
    Map<String, SimOperation> readAll() {
        Map<String, SimOperation> reads = new TreeMap<>();
        if (cluster.violation().isEmpty()) {
            IntSupplier left =
                    clients.readAll(ConsistencyLevel.QUORUM, cluster.members(), read -> reads.put(read.key, read));
            cluster.await("every key was read in " + name(), 60, () -> left.getAsInt() == 0, clients::lastFailure);
        }
        return reads;
    }

    void checkService(List<String> keys) {
        new ServiceCheck(cluster, cluster.members(), ring()).readAndWrite(keys);
    }

    /** Waits until there is no obstacle, and triggers anti-entropy repair in the clusters once per second. */
    static void awaitWithRepair(List<LinkedCluster> clusters, String what, Supplier<Optional<String>> obstacle) {
        SimCluster any = clusters.getFirst().cluster;
        long[] next = {any.world.nanos()};
        any.await(
                what,
                () -> {
                    if (any.world.nanos() >= next[0]) {
                        next[0] = any.world.nanos() + SECOND;
                        clusters.forEach(each -> each.replicas.repairNow());
                    }
                    any.world.runForMillis(100);
                    return obstacle.get().isEmpty();
                },
                () -> obstacle.get().orElse(""));
    }
}
