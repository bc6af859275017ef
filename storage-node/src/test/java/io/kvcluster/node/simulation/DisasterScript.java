package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Two linked clusters of three members, each with an archive. Every step ends with a {@link StatusCheck}. */
final class DisasterScript {
    static final Key LOCK = Key.of("locks/job");

    private static final int KEYS = 16;

    /** A handshake and its timeout. Until then, a node may report the state from before a disaster. */
    private static final long LINK_DETECTION_MILLIS = 1_300;

    final LinkScript link;
    final MoveScript east;
    final MoveScript west;
    final Timeline timeline = new Timeline();
    final StatusCheck status;
    final RandomGenerator random;
    private int transfers;

    /** The last transfer that was applied; null before the first. */
    private Transaction lastTransfer;

    private long lastTransferVersion;

    /** The secondary has all writes and receipts. */
    private boolean drained;

    DisasterScript(SimRun run, List<String> multiWriterPrefixes) {
        link = new LinkScript(run, 3, 3, multiWriterPrefixes, UnaryOperator.identity(), archiving(), archiving());
        east = link.east;
        west = link.west;
        status = new StatusCheck(link, timeline);
        random = run.world.newRandom("disasters");
        link.link();
    }

    private static NodeSetup archiving() {
        return NodeSetup.DEFAULT.with(BackupScript.target(
                new MemoryArchive(), Duration.ofSeconds(5), Duration.ofDays(1), new BackupEvents() {}));
    }

    // --- clients

    /** Changes random keys of the primary: values with and without TTLs, deletes, and keys that Raft owns. */
    void write() {
        drained = false;
        for (int i = 0; i < KEYS; i++) {
            int number = random.nextInt(KEYS);
            Key key = Key.of((number % 4 == 0 ? "locks/" : number % 4 == 1 ? "shared/" : "plain/") + number);
            ConsistencyLevel level = number % 4 == 0 ? ConsistencyLevel.STRONG : ConsistencyLevel.QUORUM;
            switch (random.nextInt(6)) {
                case 0, 1 -> delete(key, level);
                case 2 -> put(key, level, Timeline.SHORT_TTL_MILLIS);
                // The timeline knows no long TTL, so this one outlasts the scripts that move the clocks.
                case 3 -> put(key, level, Duration.ofDays(30).toMillis());
                default -> put(key, level, 0);
            }
            if (i % 4 == 0) {
                transfer();
            }
        }
    }

    private void transfer() {
        Transaction txn = Transfers.random(random).with(new Transaction.Idempotency("transfer-" + transfers++, 0, ""));
        long firstAttemptMillis = status.wallMillis();
        for (int attempt = 0; attempt < 100; attempt++) {
            SimMachine node = east.cluster.anyMachine();
            Outcome outcome = east.outcome(node, TwoPhaseScript.command(node, txn, 10_000));
            record(txn, outcome);
            if (outcome instanceof Outcome.Committed committed) {
                lastTransfer = txn.with(txn.idempotency().firstSentAt(firstAttemptMillis));
                lastTransferVersion = committed.version();
            }
            if (TxnClient.isEvaluated(outcome)) {
                return;
            }
            link.runForMillis(100);
        }
        throw new AssertionError("the primary evaluates no transfer");
    }

    private void record(Transaction txn, Outcome outcome) {
        if (outcome instanceof Outcome.Committed committed) {
            txn.keys().keySet().stream()
                    .filter(key -> timeline.latest().getOrDefault(key, 0L) < committed.version())
                    .forEach(key -> timeline.write(status.millis(), key, committed.version()));
        }
    }

    void put(Key key, ConsistencyLevel level, long ttlMillis) {
        byte[] value = ("written at " + status.millis()).getBytes(StandardCharsets.UTF_8);
        long version = apply(level, request -> new Command.Put(key, value, new byte[0], ttlMillis, request));
        timeline.write(status.millis(), key, ttlMillis == Timeline.SHORT_TTL_MILLIS ? 0 : version);
    }

    void delete(Key key, ConsistencyLevel level) {
        apply(level, request -> new Command.Delete(key, new byte[0], request));
        timeline.write(status.millis(), key, 0);
    }

    private long apply(ConsistencyLevel level, Function<RequestContext, Command> command) {
        Outcome outcome = null;
        for (int attempt = 0; attempt < 100; attempt++) {
            SimMachine node = east.cluster.anyMachine();
            outcome =
                    east.outcome(node, command.apply(RequestContexts.of(level, node.clock.nanos() + 10_000_000_000L)));
            if (outcome instanceof Outcome.Applied applied) {
                return applied.version();
            }
            link.runForMillis(100);
        }
        throw new AssertionError("the primary accepts no write: " + outcome);
    }

    // --- time

    void observe(long millis) {
        long end = status.millis() + millis;
        observeUntil("the time has passed", () -> status.millis() >= end);
    }

    void observeUntil(String what, BooleanSupplier condition) {
        long limit = status.millis() + 60_000;
        do {
            assertThat(status.millis())
                    .as(() -> "in time: " + what + "; " + link.eastLink.describe() + "; " + link.westLink.describe()
                            + "; archive " + StatusCheck.reports(east).toList())
                    .isLessThan(limit);
            link.runForMillis(100 + random.nextInt(600));
            status.checkAll();
        } while (!condition.getAsBoolean());
    }

    /** Waits until the secondary and both archives are reported to be current. */
    void awaitHealthy() {
        observeUntil(
                "everything is healthy",
                () -> status.lagMillis().orElse(Long.MAX_VALUE) < 1_000
                        && StatusCheck.isRecoverable(east)
                        && StatusCheck.isRecoverable(west));
    }

    // --- disasters

    void restart(MoveScript cluster) {
        LinkScript.restart(cluster);
        observe(500);
    }

    void emptyArchive(MoveScript cluster) {
        StatusCheck.archive(cluster).objects().clear();
        link.runForMillis(BackupScript.RPO.toMillis() + 300);
        observe(500);
    }

    void changeArchive(MoveScript cluster) {
        StatusCheck.archive(cluster).objects().clear();
        restart(cluster);
    }

    /** Steps the wall clocks of both clusters, while the clients keep writing. */
    void stepClocks(long millis) {
        awaitHealthy();
        if (millis < 0) {
            east.cluster.reached(Mark.DISASTER_CLOCKS_SET_BACK);
            timeline.clocksSetBack(status.wallMillis(), -millis);
        }
        Stream.of(east, west)
                .flatMap(cluster -> cluster.cluster.machines.stream())
                .forEach(machine -> machine.clock.offsetMillis(machine.clock.offsetMillis() + millis));
        link.runForMillis(millis < 0 ? 0 : LINK_DETECTION_MILLIS);
        for (int i = 0; i < 3; i++) {
            write();
            observe(1_000);
        }
        write();
        link.runForMillis(1_000);
        status.checkNewBackup(east);
    }

    /** Recovery points must continue while one member of the primary has a full disk. */
    void fillOneDisk(SimMachine machine) {
        machine.setDiskFull(true);
        link.runForMillis(1_500);
        // Enough that the replica stops taking Raft entries.
        for (int i = 0; i < 200; i++) {
            Key key = Key.of(FullDisks.PREFIX + "strong-" + i);
            apply(ConsistencyLevel.STRONG, request -> new Command.Put(key, new byte[2_000], new byte[0], 0, request));
        }
        // The recovery points from before the disk was full must no longer count as current.
        observe(2 * BackupScript.RPO.toMillis());
        assertArchivingContinues();
        machine.setDiskFull(false);
    }

    /** Recovery points must continue while two members of the primary cannot reach each other. */
    void breakLink(SimMachine one, SimMachine other) {
        east.cut(one, List.of(other));
        link.runForMillis(LINK_DETECTION_MILLIS);
        assertArchivingContinues();
        east.heal();
    }

    private void assertArchivingContinues() {
        write();
        observe(2 * BackupScript.RPO.toMillis());
        observeUntil(
                "the primary is " + StatusCheck.RECOVERABLE, () -> StatusCheck.isRecoverable(east) || onlyImportsLag());
    }

    /** With multi-writer prefixes, the delayed checkpoints of the link can turn current points into LinkBehind. */
    private boolean onlyImportsLag() {
        return east.ring().link().imports()
                && StatusCheck.reports(east)
                        .allMatch(report -> report.getBehindCount() == 0 || report.getWaitsForLink())
                && StatusCheck.reports(east)
                                .flatMap(report -> Stream.concat(
                                        report.getCurrentList().stream(), report.getBehindList().stream()))
                                .distinct()
                                .count()
                        == SimCluster.PARTITIONS;
    }

    void fillAndEmptyDisks(FullDisks.Deletes way) {
        FullDisks disks = new FullDisks(east);
        disks.fill();
        observe(500);
        disks.empty(way);
        east.cluster.reached(Mark.DISASTER_DISKS_EMPTIED);
    }

    /** Loses the volumes of the first members, and forces a recovery. The others miss the last writes. */
    void loseVolumes(MoveScript cluster, int count, Runnable lastWrites) {
        DisasterWatch watch = new DisasterWatch(cluster);
        List<SimMachine> lost = List.copyOf(cluster.cluster.machines.subList(0, count));
        cluster.operator.setPaused(true);
        cluster.cluster.machines.stream().skip(count).forEach(SimMachine::kill);
        link.runForMillis(LINK_DETECTION_MILLIS);
        lastWrites.run();
        observe(2_000);
        lost.forEach(SimMachine::loseDisk);
        cluster.cluster.machines.forEach(SimMachine::boot);
        link.runForMillis(LINK_DETECTION_MILLIS);
        observe(500);
        cluster.operator.forceRecovery(Set.copyOf(lost));
        cluster.operator.setPaused(false);
        lost.forEach(machine -> machine.diskLost = false);
        afterLoss(cluster, watch);
    }

    /** Copies all volumes, and puts the copies back after the given steps. */
    void rollBack(MoveScript cluster, Runnable lostSteps) {
        rollBackUnnoticed(cluster, lostSteps).awaitEqualToStoreAndClose();
    }

    /** Returns a watch from before the rollback, which keeps the lost writes until the cluster has noticed the loss. */
    DisasterWatch rollBackUnnoticed(MoveScript cluster, Runnable lostSteps) {
        DisasterWatch watch = new DisasterWatch(cluster);
        Runnable rollBack = cluster.cluster.snapshotVolumes();
        lostSteps.run();
        observe(2_000);
        rollBack.run();
        link.runForMillis(LINK_DETECTION_MILLIS);
        settleAfterLoss(cluster, watch);
        return watch;
    }

    private void afterLoss(MoveScript cluster, DisasterWatch watch) {
        settleAfterLoss(cluster, watch);
        watch.awaitEqualToStoreAndClose();
    }

    private void settleAfterLoss(MoveScript cluster, DisasterWatch watch) {
        watch.reconnect();
        if (cluster == east) {
            long lostMillis = status.millis();
            east.awaitSettled();
            // The reads make the Raft groups apply their logs.
            IntStream.range(0, KEYS).forEach(number -> LinkScript.get(east, Key.of("locks/" + number)));
            link.runForMillis(2_000);
            timeline.set(lostMillis, StatusCheck.contents(east));
        }
        observeUntil(
                "the cluster has settled", () -> cluster.operator.settled() && cluster.allNodesUse(cluster.ring()));
        cluster.awaitSettled();
        observe(1_000);
    }

    /** Asserts that a loss in the primary changes nothing in the secondary, and that the archive keeps the earlier state. */
    void assertCopiesSurvive(Runnable loss) {
        east.cluster.reached(Mark.DISASTER_DIVERGED);
        loss.run();
        Map<Key, Long> standby = StatusCheck.contents(west);
        write();
        observeUntil("the primary archives again", () -> StatusCheck.isRecoverable(east));
        status.checkNewBackup(east);
        assertThat(StatusCheck.contents(west)).as("the secondary's copy").isEqualTo(standby);
        String kept = "before-recovery-" + east.ring().recoveryEpoch();
        assertThat(StatusCheck.reports(east).flatMap(report -> report.getLossesList().stream()))
                .as("the reported losses")
                .anyMatch(note -> note.contains(kept));
        status.checkRestore(east, PlanRestoreRequest.newBuilder().setBackup(kept), "the kept backup");
        assertThat(status.checkRestore(east, PlanRestoreRequest.newBuilder(), "the latest point")
                        .toString())
                .contains(kept);
    }

    // --- endings

    void drain() {
        for (int i = 0; i < 40; i++) {
            Transaction txn = Transfers.random(random);
            SimMachine node = east.cluster.anyMachine();
            east.cluster.world.at(
                    random.nextLong(400_000_000),
                    () -> node.submit(TwoPhaseScript.command(node, txn, 10_000), outcome -> record(txn, outcome)));
        }
        link.runForMillis(random.nextInt(200));
        link.eastLink.setReadOnly(true);
        link.runForMillis(400);
        observeUntil("the primary is drained", () -> link.eastLink.reports().isDrained());
        assertThat(Transfers.ACCOUNTS.stream()
                        .flatMap(key -> LinkScript.get(west, key).stream())
                        .mapToLong(Long::parseLong)
                        .sum())
                .as("the secondary's total")
                .isZero();
        drained = true;
        link.eastLink.setReadOnly(false);
    }

    /** Promotes the secondary while the primary is down, and asserts that only the new primary grants a lock. */
    void failOver() {
        east.cluster.machines.forEach(SimMachine::kill);
        link.westLink.remove();
        west.await("the new primary grants the lock", () -> grantsLock(west));
        repeatLastTransfer();
        east.cluster.machines.forEach(SimMachine::boot);
        assertOldPrimaryGrantsNoLock();
        link.wan.cut();
        LinkScript.restart(east);
        assertOldPrimaryGrantsNoLock();
        link.eastLink.remove();
        east.await("the old primary accepts writes without the link", () -> grantsLock(east));
    }

    /** After a drain, the new primary replays it. Otherwise it has no receipt, and must refuse it by its time. */
    private void repeatLastTransfer() {
        if (lastTransfer == null) {
            return;
        }
        Transaction reordered =
                new Transaction(List.of(), lastTransfer.operations().reversed(), lastTransfer.idempotency());
        SimMachine node = west.cluster.anyMachine();
        Outcome outcome = west.outcome(node, TwoPhaseScript.command(node, reordered, 10_000));
        boolean replayed = outcome instanceof Outcome.Committed committed
                && committed.replayed()
                && committed.version() == lastTransferVersion;
        boolean expired =
                outcome instanceof Outcome.Unknown unknown && unknown.reason() == Reason.IDEMPOTENCY_KEY_EXPIRED;
        east.cluster.reachedIf(replayed, Mark.DISASTER_REPLAYED_AFTER_SWITCHOVER);
        east.cluster.reachedIf(expired, Mark.DISASTER_EXPIRED_AFTER_FAILOVER);
        assertThat(replayed || (expired && !drained))
                .as("%s of the repetition: %s", TxnRulesTest.OUTCOME, outcome)
                .isTrue();
    }

    private void assertOldPrimaryGrantsNoLock() {
        for (int i = 0; i < 30; i++) {
            link.runForMillis(50);
            assertThat(grantsLock(east)).as("the old primary grants the lock").isFalse();
        }
    }

    private static boolean grantsLock(MoveScript cluster) {
        return cluster.putIfVersion(cluster.cluster.anyMachine(), LOCK, "holder", 0) instanceof Outcome.Applied;
    }

    /** Replaces the primary by an empty cluster with the same name and archive. */
    void recreatePrimary() {
        east.cluster.reached(Mark.DISASTER_RECREATED);
        east.cluster.machines.forEach(SimMachine::takeOffline);
        NodeSetup setup = east.cluster.setup;
        MoveScript empty = LinkScript.start(setup.at(setup.site().orElseThrow().recreated()), 3);
        observeUntil("the new cluster archives", () -> StatusCheck.isRecoverable(empty));
        String earlier = east.ring().clusterId();
        assertThat(StatusCheck.reports(empty).toList().toString())
                .as("the new cluster's status")
                .contains(earlier);
        assertThat(new StatusCheck(link, new Timeline())
                        .checkRestore(empty, PlanRestoreRequest.newBuilder(), "the empty cluster")
                        .toString())
                .contains(earlier);
        status.checkRestore(east, PlanRestoreRequest.newBuilder(), "the earlier cluster");
    }
}
