package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.version.SiblingMeta;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finishes a {@link LinkSimulation} in one of the ways of {@link LinkPlan.End}, and checks both clusters. */
final class LinkEnding {
    /** After this time, a request has been applied or never will be. */
    private static final long LATE_MILLIS = 1_500;

    private static final int REDELIVERIES = 60;

    private final LinkSimulation simulation;
    private final LinkPlan plan;
    private final LinkedCluster primary;
    private final LinkedCluster secondary;
    private final List<LinkedCluster> both;
    private final SimCluster cluster;
    private final SimWorld world;

    /** When each cluster was known to have all writes of the other. */
    private long deliveredNanos = LinkedHistory.NEVER;

    /** When every member of the secondary had adopted the promotion. */
    private long promotedNanos = LinkedHistory.NEVER;

    LinkEnding(LinkSimulation simulation) {
        this.simulation = simulation;
        this.plan = simulation.plan;
        this.primary = simulation.primary;
        this.secondary = simulation.secondary;
        this.both = simulation.both;
        this.cluster = primary.cluster;
        this.world = cluster.world;
    }

    void run() {
        switch (plan.end()) {
            case CONVERGENCE -> converge();
            case FAILOVER -> failOver();
            case SWITCHOVER -> switchOver();
        }
    }

    private void converge() {
        both.forEach(LinkedCluster::awaitClients);
        simulation.stopFaults();
        both.forEach(LinkedCluster::awaitSettled);
        world.runForMillis(LATE_MILLIS);
        List<String> busyKeys = simulation.includeAllKeys();
        awaitClustersEqual();
        deliveredNanos = world.nanos();
        compareReads(primary.readAll(), secondary.readAll());
        both.forEach(LinkedCluster::finishWatches);
        awaitTombstonesCollected(both);
        checkOldImportsChangeNothing(both);
        both.forEach(LinkedCluster::readAll);
        checkHistories();
        both.forEach(each -> each.checkService(busyKeys));
        awaitClustersEqual();
    }

    private void failOver() {
        runLoadForAWhile();
        boolean destroyed = simulation.random.nextBoolean();
        cluster.reached(destroyed ? Mark.LINK_PROMOTED_AFTER_DESTRUCTION : Mark.LINK_PROMOTED_WHILE_PRIMARY_RUNS);
        if (destroyed) {
            primary.destroy();
        }
        promote();
        primary.clients.stop();
        primary.awaitClients();
        primary.stopFaults();
        primary.clients.start();
        primary.awaitClients();
        finishPromoted();
    }

    private void switchOver() {
        runLoadForAWhile();
        primary.link.setReadOnly(true);
        long patience = world.nanos() + 4_000_000_000L;
        cluster.await("the primary is drained, or the faults stop", () -> isDrained() || world.nanos() > patience);
        cluster.reachedIf(isDrained(), Mark.LINK_DRAINED_UNDER_FAULTS);
        if (!isDrained()) {
            simulation.stopFaults();
            cluster.await("the primary is drained", 120, this::isDrained, simulation::describeLink);
        }
        deliveredNanos = world.nanos();
        primary.destroy();
        promote();
        primary.awaitClients();
        primary.stopFaults();
        finishPromoted();
    }

    private boolean isDrained() {
        return primary.link.reports().isDrained();
    }

    /** The secondary's clients stop first, because it accepts all their writes once it is promoted. */
    private void runLoadForAWhile() {
        world.runForMillis(500 + simulation.random.nextInt(3_000));
        secondary.clients.stop();
        secondary.awaitClients();
    }

    private void promote() {
        secondary.link.remove();
        world.runForMillis(simulation.random.nextInt(1_000));
        simulation.linkFaults.stop();
        secondary.stopFaults();
        secondary.awaitSettled();
        promotedNanos = world.nanos();
    }

    private void finishPromoted() {
        primary.awaitSettled();
        List<String> busyKeys = simulation.includeAllKeys();
        both.forEach(LinkedCluster::readAll);
        both.forEach(LinkedCluster::finishWatches);
        awaitTombstonesCollected(List.of(secondary));
        checkOldImportsChangeNothing(List.of(secondary));
        secondary.readAll();
        checkHistories();
        primary.link.remove();
        primary.link.setReadOnly(false);
        primary.awaitSettled();
        awaitTombstonesCollected(List.of(primary));
        both.forEach(each -> each.checkService(busyKeys));
    }

    // --- the replicas' contents

    private void awaitClustersEqual() {
        LinkedCluster.awaitWithRepair(
                both,
                "all replicas of both clusters are equal",
                () -> primary.replicas
                        .difference()
                        .or(secondary.replicas::difference)
                        .or(() -> difference(values(primary), values(secondary))));
    }

    private void awaitTombstonesCollected(List<LinkedCluster> clusters) {
        LinkedCluster.awaitWithRepair(
                clusters,
                "tombstones are collected",
                () -> clusters.stream()
                        .flatMap(each -> each.replicas.tombstone().or(each.replicas::difference).stream())
                        .findFirst());
    }

    /** Delivers earlier imports again, including lost ones, now that no tombstone protects a deleted key. */
    private void checkOldImportsChangeNothing(List<LinkedCluster> clusters) {
        if (cluster.violation().isPresent()) {
            return;
        }
        List<Map<Key, List<SiblingMeta>>> before =
                clusters.stream().map(this::values).toList();
        List<SimWan.Import> imports = new ArrayList<>(simulation.wan.imports());
        Collections.shuffle(imports, simulation.random);
        imports.stream().limit(REDELIVERIES).forEach(sent -> simulation.wan.redeliver(sent, _ -> {}));
        world.runForMillis(500);
        for (int i = 0; i < clusters.size(); i++) {
            LinkedCluster each = clusters.get(i);
            difference(before.get(i), values(each))
                    .ifPresent(what -> cluster.reportViolation("an old import changed " + each.name() + ": " + what));
        }
    }

    private Map<Key, List<SiblingMeta>> values(LinkedCluster of) {
        return of.replicas.values(SimClock.START_MILLIS + world.nanos() / 1_000_000);
    }

    private static Optional<String> difference(Map<Key, List<SiblingMeta>> one, Map<Key, List<SiblingMeta>> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .map(key -> key + " has " + one.get(key) + " and " + other.get(key))
                .findFirst();
    }

    private void compareReads(Map<String, SimOperation> onPrimary, Map<String, SimOperation> onSecondary) {
        onSecondary.forEach((key, read) -> {
            SimOperation expected = onPrimary.getOrDefault(key, read);
            boolean expired = KeyKind.of(key).hasTtls()
                    && (read.found().isEmpty() || expected.found().isEmpty());
            boolean equal = read.valuesByVersion().equals(expected.valuesByVersion())
                    && Set.copyOf(read.elements()).equals(Set.copyOf(expected.elements()));
            if (!equal && !expired) {
                cluster.reportViolation("the clusters differ: " + expected.describe() + ", but " + read.describe());
            }
        });
    }

    // --- the clients' histories

    private void checkHistories() {
        if (cluster.violation().isPresent()) {
            return;
        }
        List<SimOperation> ofPrimary = primary.history();
        List<SimOperation> ofSecondary = secondary.history().stream()
                .filter(operation -> !operation.isWrite() || isMultiWriter(operation))
                .toList();
        long clockSlackNanos = (cluster.plan.clockSpreadMillis() + Simulation.RESERVED_MILLIS) * 1_000_000L;
        boolean noDamage = both.stream().allMatch(each -> each.damaged().isEmpty());
        report(
                "on the primary",
                new Checks(
                                ofPrimary.stream()
                                        .filter(operation -> !isMultiWriter(operation))
                                        .toList(),
                                primary.damaged(),
                                clockSlackNanos)
                        .violation());
        report(
                "on the primary",
                new LinkedHistory(
                                ofPrimary.stream().filter(this::isMultiWriter).toList(),
                                sentWrites(ofSecondary),
                                plan.end() == LinkPlan.End.CONVERGENCE ? deliveredNanos : LinkedHistory.NEVER,
                                noDamage)
                        .violation());
        report(
                "on the secondary",
                new LinkedHistory(ofSecondary, sentWrites(ofPrimary), deliveredNanos, noDamage && ownWeakWritesSpread())
                        .violation());
        report(
                "after the promotion",
                ofPrimary.stream()
                        .filter(write -> write.invoked > promotedNanos && write.acknowledged() && write.isSynchronous())
                        .map(write -> "the old primary acknowledged " + write.describe())
                        .findFirst());
    }

    /** A switchover delivers the primary's weak writes, but the secondary's own may still be on one replica. */
    private boolean ownWeakWritesSpread() {
        return plan.end() == LinkPlan.End.CONVERGENCE || plan.prefixes().isEmpty();
    }

    private List<SimOperation> sentWrites(List<SimOperation> history) {
        return history.stream()
                .filter(operation -> operation.isWrite() && operation.invoked < promotedNanos)
                .toList();
    }

    private boolean isMultiWriter(SimOperation operation) {
        return plan.isMultiWriter(operation.key);
    }

    private void report(String where, Optional<String> violation) {
        violation.ifPresent(what -> cluster.reportViolation(where + ": " + what));
    }
}
