package io.kvcluster.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.chaos.ReplicaReader.ReplicaValue;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.watch.Received;
import io.kvcluster.e2e.watch.Versioned;
import io.kvcluster.e2e.watch.WatchLog;
import io.kvcluster.e2e.watch.WatchRun;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds a run that meets every guarantee, then tampers with it. The checker must report exactly the resulting
 * violations.
 */
class ChaosCheckerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SECONDS = 120;
    private static final int PER_SECOND = 10;
    private static final List<String> REPLICAS = List.of("kv-0", "kv-1", "kv-2");

    private final List<Operation> quorum = new ArrayList<>();
    private final List<Operation> eventual = new ArrayList<>();
    private final Map<String, Acknowledged> newestQuorum = new HashMap<>();
    private final Map<String, Acknowledged> newestEventual = new HashMap<>();
    private final Map<String, List<ReplicaValue>> copies = new HashMap<>();
    private final List<InjectedFault> faults = new ArrayList<>();
    private final List<Containers.Start> containers = new ArrayList<>();
    private Digests.Comparison digests = new Digests.Comparison(64, Set.of(), 0, 0);
    private Duration length = Duration.ofSeconds(SECONDS);
    private List<String> flaws = List.of();
    private List<Violation> stuck = List.of();
    private final Map<Guarantee, List<String>> findings = new HashMap<>();
    private Optional<WatchRun> watches = Optional.empty();
    private Optional<RecoveryCheck.Result> recovery = Optional.empty();
    private final List<Drill.Result> drills = new ArrayList<>();
    private double minRate = PER_SECOND;
    private long version;

    ChaosCheckerTest() {
        for (int i = 0; i < SECONDS * PER_SECOND; i++) {
            List<Operation> history = i % 2 == 0 ? quorum : eventual;
            Map<String, Acknowledged> newest = i % 2 == 0 ? newestQuorum : newestEventual;
            String key = (i % 2 == 0 ? "q" : "e") + i % 120;
            boolean delete = i % 7 == 0;
            String value = delete ? "" : "v" + i;
            put(history, key, value, i, Outcome.applied());
            newest.put(key, new Acknowledged(++version, value));
            copies.put(
                    key,
                    REPLICAS.stream()
                            .map(replica -> new ReplicaValue(replica, value, delete ? 0 : version, ""))
                            .toList());
        }
        for (FaultKind kind : FaultKind.values()) {
            addFault(kind);
        }
    }

    /** Adds a two-second fault that starts five seconds after the previous one. */
    private void addFault(FaultKind kind) {
        long from = (5 + 5L * (faults.size() % FaultKind.values().length)) * SECOND;
        faults.add(new InjectedFault(
                kind,
                "kv-0",
                Set.of(),
                new FaultInterval("fault", from, from + 2 * SECOND),
                new InjectedFault.Recovery(
                        Optional.of(Duration.ofMillis(700)), Optional.of(Duration.ofMillis(1_500)))));
    }

    private void put(List<Operation> history, String key, String value, int number, Outcome outcome) {
        long at = number * SECOND / PER_SECOND;
        history.add(new Operation(
                history.size() + 1,
                "c" + number % 13,
                key,
                value.isEmpty() ? Action.delete() : Action.put(value),
                outcome,
                at,
                at + SECOND / 100));
    }

    private ChaosRun run() {
        return new ChaosRun(
                length,
                List.of(FaultKind.values()),
                faults,
                List.of(
                        new Population("hot", Level.QUORUM, new History(quorum), newestQuorum),
                        new Population("weak", Level.EVENTUAL, new History(eventual), newestEventual)),
                containers,
                copies,
                Duration.ofSeconds(1),
                digests,
                flaws,
                stuck,
                findings,
                watches,
                recovery,
                drills);
    }

    private List<Violation> problems() {
        return new ChaosChecker(minRate).problems(run());
    }

    private void assertViolates(Guarantee... promises) {
        assertThat(problems()).extracting(Violation::guarantee).containsOnly(promises);
    }

    /** Returns a key whose last acknowledged write is a delete if {@code deleted} is set, and a put otherwise. */
    private static String keyWithLastWrite(Map<String, Acknowledged> newest, boolean deleted) {
        return newest.entrySet().stream()
                .filter(entry -> entry.getValue().isDelete() == deleted)
                .map(Map.Entry::getKey)
                .sorted()
                .findFirst()
                .orElseThrow();
    }

    private void setOnAllReplicas(String key, String value, long valueVersion) {
        copies.put(
                key,
                REPLICAS.stream()
                        .map(replica -> new ReplicaValue(replica, value, valueVersion, ""))
                        .toList());
    }

    @Test
    void aFindingIsAViolationAndAMissingCheckIsNotAPass() {
        findings.put(Guarantee.NO_CRASH, List.of("kv-0 was OOMKilled"));
        findings.put(Guarantee.BACKUP_EQUAL, List.of());

        assertThat(new ChaosChecker(0).problems(run()))
                .contains(new Violation(Guarantee.NO_CRASH, "kv-0 was OOMKilled"));
        assertThat(ChaosChecker.isChecked(run(), Guarantee.BACKUP_EQUAL)).isTrue();
        assertThat(ChaosChecker.isChecked(run(), Guarantee.SECONDARY_EQUAL)).isFalse();
    }

    @Test
    void acceptsARunThatMeetsEveryGuarantee() {
        assertThat(problems()).isEmpty();
    }

    @Test
    void detectsALostPutAtEveryLevel() {
        setOnAllReplicas(keyWithLastWrite(newestQuorum, false), "", 0);
        assertViolates(Guarantee.NOTHING_LOST);
        setOnAllReplicas(keyWithLastWrite(newestEventual, false), "", 0);
        assertThat(problems())
                .filteredOn(problem -> problem.guarantee() == Guarantee.NOTHING_LOST)
                .hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void detectsAnOlderValueReplacingTheNewestWrite() {
        String key = keyWithLastWrite(newestEventual, false);
        String older = eventual.stream()
                .filter(operation -> operation.key().equals(key) && operation.action() instanceof Action.Put)
                .map(operation -> ((Action.Put) operation.action()).value())
                .findFirst()
                .orElseThrow();
        setOnAllReplicas(key, older, 1);
        assertViolates(Guarantee.NOTHING_LOST);
    }

    @Test
    void detectsAResurrectedKeyAtAWeakLevel() {
        String weak = keyWithLastWrite(newestEventual, true);
        String value = eventual.stream()
                .filter(operation -> operation.key().equals(weak) && operation.action() instanceof Action.Put)
                .map(operation -> ((Action.Put) operation.action()).value())
                .findFirst()
                .orElseThrow();
        setOnAllReplicas(weak, value, 1);
        assertViolates(Guarantee.NOTHING_RESURRECTED);
    }

    @Test
    void detectsAResurrectedKeyAtQuorum() {
        String key = keyWithLastWrite(newestQuorum, true);
        String value = quorum.stream()
                .filter(operation -> operation.key().equals(key) && operation.action() instanceof Action.Put)
                .map(operation -> ((Action.Put) operation.action()).value())
                .reduce((_, last) -> last)
                .orElseThrow();
        setOnAllReplicas(key, value, Long.MAX_VALUE);
        assertViolates(Guarantee.NOTHING_RESURRECTED);
    }

    @Test
    void detectsAnInventedValueAtEveryLevel() {
        setOnAllReplicas(keyWithLastWrite(newestEventual, false), "from nowhere", Long.MAX_VALUE);
        assertViolates(Guarantee.NOTHING_INVENTED);
        setOnAllReplicas(keyWithLastWrite(newestQuorum, false), "from nowhere", Long.MAX_VALUE);
        assertThat(problems()).extracting(Violation::guarantee).contains(Guarantee.NOTHING_INVENTED);
    }

    @Test
    void detectsADifferingOrUnreachableReplica() {
        String key = keyWithLastWrite(newestEventual, false);
        List<ReplicaValue> changed = new ArrayList<>(copies.get(key));
        changed.set(1, new ReplicaValue("kv-1", "", 0, "NODE_UNREACHABLE: gone"));
        copies.put(key, changed);
        assertThat(problems()).extracting(Violation::guarantee).contains(Guarantee.REPLICAS_EQUAL);
        changed.set(1, new ReplicaValue("kv-1", changed.getFirst().value(), Long.MAX_VALUE, ""));
        copies.put(key, changed);
        assertViolates(Guarantee.REPLICAS_EQUAL);
    }

    @Test
    void reportsAWriteMissingOnOneReplicaAsDivergenceNotLoss() {
        String key = keyWithLastWrite(newestQuorum, false);
        List<ReplicaValue> changed = new ArrayList<>(copies.get(key));
        changed.set(2, new ReplicaValue("kv-2", "", 0, ""));
        copies.put(key, changed);
        assertViolates(Guarantee.REPLICAS_EQUAL);
    }

    @Test
    void reportsAKeyWithoutAFinalReadAsLost() {
        copies.remove(keyWithLastWrite(newestQuorum, false));
        assertViolates(Guarantee.NOTHING_LOST);
    }

    @Test
    void acceptsTheEffectsOfWritesWithUnknownOutcomes() {
        String key = keyWithLastWrite(newestEventual, false);
        put(eventual, key, "", 61, Outcome.unknown("timeout"));
        setOnAllReplicas(key, "", 0);
        String other = keyWithLastWrite(newestEventual, true);
        put(eventual, other, "late", 62, Outcome.unknown("timeout"));
        setOnAllReplicas(other, "late", Long.MAX_VALUE);
        assertThat(problems()).isEmpty();
    }

    @Test
    void detectsDifferingDigestsWhenAllClientKeysMatch() {
        digests = new Digests.Comparison(64, Set.of(7), 0, 0);
        assertViolates(Guarantee.REPLICAS_EQUAL);
        digests = new Digests.Comparison(64, Set.of(), 1, 0);
        assertViolates(Guarantee.REPLICAS_EQUAL);
        digests = new Digests.Comparison(64, Set.of(), 0, 2);
        assertViolates(Guarantee.REPLICAS_EQUAL);
        digests = new Digests.Comparison(0, Set.of(), 0, 0);
        assertViolates(Guarantee.REPLICAS_EQUAL);
    }

    @Test
    void detectsAnUnknownOutcomeOutsideFaults() {
        put(quorum, "q-unknown", "v", 1_150, Outcome.unknown("timeout"));
        copies.put("q-unknown", List.of(new ReplicaValue("kv-0", "", 0, "")));
        assertViolates(Guarantee.UNKNOWN_RARE);
    }

    /** Leaves one fault, from 5 s to 7 s. */
    private void onlyFault(FaultKind kind) {
        faults.clear();
        addFault(kind);
    }

    private void unknownWrite(long sentMillis, long completedMillis, String reason) {
        quorum.add(new Operation(
                quorum.size() + 1,
                "waiting-" + quorum.size(),
                "q-unknown",
                Action.put("v" + quorum.size()),
                Outcome.unknown(reason),
                sentMillis * 1_000_000,
                completedMillis * 1_000_000));
    }

    @Test
    void aFaultExcusesAWriteThatWasInFlightDuringItOrCompletedJustAfterIt() {
        onlyFault(FaultKind.KILL_9);
        unknownWrite(6_999, 12_100, "sent during the fault");
        unknownWrite(4_000, 12_100, "sent before the fault");
        unknownWrite(7_100, 12_000, "completed in the grace period");
        assertThat(problems()).isEmpty();
        assertThat(FaultFigures.of(run()).getFirst().unknown()).isEqualTo(3);

        unknownWrite(7_001, 12_001, "sent after the fault");
        unknownWrite(1_000, 4_999, "completed before the fault");
        assertThat(problems())
                .singleElement()
                .asString()
                .contains("2 unknown outcomes", "sent after the fault", "completed before the fault");
    }

    @Test
    void aPodDeletionDoesNotExcuseAWriteInFlight() {
        onlyFault(FaultKind.POD_DELETE);
        unknownWrite(6_000, 12_100, "timeout");
        assertViolates(Guarantee.UNKNOWN_RARE);
    }

    @Test
    void namesTheTargetPodOfAnUnknownOutcomeAndItsAge(@TempDir Path folder) throws IOException {
        onlyFault(FaultKind.KILL_9);
        containers.addAll(List.of(
                new Containers.Start("kv-0", "10.0.0.1", 8 * SECOND),
                new Containers.Start("kv-0", "10.0.0.1", -30 * SECOND),
                new Containers.Start("kv-1", "10.0.0.11", 0),
                new Containers.Start("kv-10", "10.0.0.3", 15 * SECOND),
                new Containers.Start("kv-2", "10.0.0.1", 60 * SECOND)));
        unknownWrite(5_000, 10_000, "NO_ANSWER: no response from 10.0.0.1:50051");
        unknownWrite(20_000, 25_000, "NO_ANSWER: no response from 10.0.0.1:50051");
        unknownWrite(30_000, 31_000, "PEER_LOST: lost 10.0.0.1:50052 (sent to kv-10:6379)");
        unknownWrite(40_000, 45_000, "NO_ANSWER: no response from kv-1.kv-nodes.default.svc:50051");
        unknownWrite(70_000, 75_000, "NO_ANSWER: no response from 10.0.0.1:50051");
        unknownWrite(80_000, 81_000, "INTERRUPTED: interrupted while waiting");

        assertThat(problems())
                .singleElement()
                .asString()
                .containsSubsequence(
                        "5 unknown outcomes",
                        "the write of q-unknown to kv-0, 12 s old, after 5.0 s: NO_ANSWER",
                        "to kv-10, 15 s old",
                        "to kv-1, 40 s old",
                        "to kv-2, 10 s old",
                        "to an unidentified pod");
        assertThat(page(folder))
                .containsSubsequence(
                        "| 20.0 | 25.0 | q-unknown | kv-0, 12 s old | **none**; the latest was kill -9 (kv-0) until 7.0 s |",
                        "| 5.0 | 10.0 | q-unknown | kv-0, 35 s old | kill -9 (kv-0) | NO_ANSWER");
    }

    @Test
    void attributesAnUnknownOutcomeToTheLatestFaultThatExcusesIt(@TempDir Path folder) throws IOException {
        onlyFault(FaultKind.PAUSE);
        addFault(FaultKind.KILL_9);
        unknownWrite(10_100, 10_200, "in the grace period of the pause, and during the kill");

        assertThat(page(folder)).contains("| kill -9 (kv-0) | in the grace period");
    }

    @Test
    void detectsTooManyUnknownOutcomesDuringFaults() {
        for (int i = 0; i < 20; i++) {
            put(quorum, "q-unknown-" + i, "v" + i, 60, Outcome.unknown("timeout"));
        }
        assertViolates(Guarantee.UNKNOWN_RARE);
    }

    @Test
    void gracefulOperationsDoNotExcuseAnUnknownOutcome() {
        InjectedFault restart = faults.stream()
                .filter(fault -> fault.kind() == FaultKind.ROLLING_RESTART)
                .findFirst()
                .orElseThrow();
        faults.removeIf(fault -> fault.kind().isAbrupt());
        int at = (int) (restart.fault().fromNanos() / SECOND) * PER_SECOND;
        put(quorum, "q-unknown", "v", at, Outcome.unknown("timeout"));
        copies.put("q-unknown", List.of(new ReplicaValue("kv-0", "", 0, "")));
        assertViolates(Guarantee.UNKNOWN_RARE);
    }

    @Test
    void rejectsALongRunWithFewerThanFiveInjectionsOfAFault() {
        length = ChaosChecker.FULL_RUN_LENGTH;
        for (int i = 1; i < ChaosChecker.MIN_INJECTIONS; i++) {
            List.of(FaultKind.values()).forEach(this::addFault);
        }
        assertThat(problems()).isEmpty();
        faults.remove(faults.stream()
                .filter(fault -> fault.kind() == FaultKind.SCALE_UP)
                .findFirst()
                .orElseThrow());
        assertThat(problems())
                .extracting(Violation::toString)
                .containsExactly("FAULTS_OFTEN: more members was injected 4 times, expected at least 5");
    }

    @Test
    void rejectsARunWithTooLittleLoadOrTooFewClients() {
        minRate = PER_SECOND * 1.5;
        assertViolates(Guarantee.LOAD_ENOUGH);
        minRate = PER_SECOND;
        quorum.replaceAll(operation -> new Operation(
                operation.id(),
                "c" + operation.id() % 9,
                operation.key(),
                operation.action(),
                operation.outcome(),
                operation.invokedNanos(),
                operation.completedNanos()));
        assertViolates(Guarantee.CLIENTS_ENOUGH);
    }

    @Test
    void classifiesAStaleRead() {
        String key = keyWithLastWrite(newestQuorum, false);
        String older = quorum.stream()
                .filter(operation -> operation.key().equals(key) && operation.action() instanceof Action.Put)
                .map(operation -> ((Action.Put) operation.action()).value())
                .findFirst()
                .orElseThrow();
        long at = SECONDS * SECOND + SECOND;
        quorum.add(
                new Operation(quorum.size() + 1, "c1", key, Action.get(), Outcome.found(older), at, at + SECOND / 100));
        assertThat(problems()).extracting(Violation::guarantee).contains(Guarantee.NOTHING_STALE);
    }

    @Test
    void detectsAnUnsettledRingAndATimedOutStep() {
        flaws = List.of("partition 3 moves");
        assertViolates(Guarantee.RING_WHOLE);
        stuck = List.of(new Violation(Guarantee.RECOVERED, "not within 480 s: 3 to 6 members is done"));
        assertViolates(Guarantee.RING_WHOLE, Guarantee.RECOVERED);
    }

    @Test
    void theReportListsViolationsAndFaults(@TempDir Path folder) throws IOException {
        setOnAllReplicas(keyWithLastWrite(newestEventual, false), "", 0);
        ChaosRun run = run();
        ChaosReport report = new ChaosReport(
                run, FaultFigures.of(run), new ChaosChecker(minRate).problems(run), "test", "make chaos");
        Path page = report.write(folder);
        assertThat(Files.readString(page))
                .contains("| no acknowledged write is lost | 1 |")
                .contains("| no deleted key reappears | 0 |")
                .contains("| one-way partition | 1 | 0 | 0 | 2.00, 2.00 | ")
                .contains("(1 never) | 0.70, 0.70 | 1.50, 1.50 |")
                .contains("Injected fewer than 5 times: kill -9 (1), ")
                .contains("chaos-test.svg");
        assertThat(Files.readString(folder.resolve("chaos-test.svg")))
                .contains("<svg")
                .contains(">acknowledged</text>", ">p99</text>", ">nodes</text>", ">changes</text>", "<polyline")
                .contains(">kill -9</text>", ">operator killed</text>");
        assertThat(report.summary(page, folder))
                .contains("FAILED       no acknowledged write is lost")
                .contains("passed       all replicas converge");
    }

    private String page(Path folder) throws IOException {
        ChaosRun run = run();
        return Files.readString(new ChaosReport(run, List.of(), problems(), "test", "make chaos").write(folder));
    }

    private static RecoveryCheck.Result recovered(boolean forced, Violation... violations) {
        return new RecoveryCheck.Result(50, Duration.ofMillis(2_500), forced, forced ? 1 : 0, List.of(violations));
    }

    @Test
    void aCheckThatDidNotRunIsReportedAsNotChecked(@TempDir Path folder) throws IOException {
        assertThat(page(folder))
                .contains("| " + Guarantee.FAULTS_OFTEN.sentence() + " | not checked |")
                .contains("| " + Guarantee.SERVICE_RESTORED.sentence() + " | not checked |")
                .contains("| " + Guarantee.RECOVERY_REQUESTED.sentence() + " | not checked |")
                .contains("| main run | all of the above | | | not checked |");

        recovery = Optional.of(recovered(false));
        drills.add(new Drill.Result(DrillCluster.RF1, Drill.LOG_DAMAGE_ON_ALL, List.of("kv-0"), recovered(true)));
        assertThat(page(folder))
                .contains("| " + Guarantee.SERVICE_RESTORED.sentence() + " | 0 |")
                .contains("| " + Guarantee.RECOVERY_REQUESTED.sentence() + " | 0 |")
                .contains("| " + Guarantee.SERVICE_DURING_DRILLS.sentence() + " | not checked |")
                .contains("| 1 of 1 | 50 | recovered after a forced recovery | 2.5 | 1 |")
                .contains("| replication factor 1 | all disks full | | | not checked |")
                .contains("| replication factor 5 | all drills | | | not checked |");
    }

    @Test
    void watchViolationsFailTheRunAndAreReported(@TempDir Path folder) throws IOException {
        assertThat(page(folder)).contains("| " + Guarantee.WATCH_COMPLETE.sentence() + " | not checked |");

        List<Received> events = List.of(new Received.Put("q0", "invented", 2), new Received.Delete("q0", 1));
        watches = Optional.of(new WatchRun(
                List.of(new WatchLog("broken", events, 1, "")),
                Map.of("q2", new Versioned("v2", 3)),
                List.of(new History(quorum))));

        assertViolates(
                Guarantee.WATCH_COMPLETE,
                Guarantee.WATCH_ORDERED,
                Guarantee.WATCH_NOTHING_INVENTED,
                Guarantee.WATCH_ENOUGH);
        assertThat(page(folder))
                .contains("| " + Guarantee.WATCH_COMPLETE.sentence() + " | 1 |")
                .contains("| broken | 1 | 1 | 0 | 1 | 0 | 0 | 0 | 0 |");
    }

    @Test
    void theSummaryOfAShortRunReportsTheFaultCountAsNotChecked(@TempDir Path folder) {
        ChaosReport report = new ChaosReport(run(), List.of(), problems(), "test", "make chaos");
        assertThat(report.summary(folder, folder))
                .contains("not checked  " + Guarantee.FAULTS_OFTEN.sentence())
                .contains("passed       " + Guarantee.NOTHING_LOST.sentence());
    }

    @Test
    void thePageStatesItsCommandAndMachine(@TempDir Path folder) throws IOException {
        Path page = new ChaosReport(run(), List.of(), problems(), "test", "make chaos").write(folder);
        assertThat(Files.readString(page))
                .contains("- Command: `make chaos`")
                .containsPattern("- Machine: .+, \\d+ cores");
    }

    @Test
    void aFailedRecoveryCheckOrDrillFailsTheRun() {
        recovery = Optional.of(recovered(false, new Violation(Guarantee.SERVICE_RESTORED, "no leader")));
        assertViolates(Guarantee.SERVICE_RESTORED);
        drills.add(new Drill.Result(
                DrillCluster.RF3,
                Drill.ALL_DISKS_FULL,
                REPLICAS,
                recovered(false, new Violation(Guarantee.SERVICE_DURING_DRILLS, "no deletes"))));
        assertViolates(Guarantee.SERVICE_RESTORED, Guarantee.SERVICE_DURING_DRILLS);
    }

    @Test
    void eachTargetKeepsItsSectionOfThePage(@TempDir Path folder) throws IOException {
        ChaosPage page = new ChaosPage(folder);
        page.write("one", "alpha\n");
        page.write("two", "beta\n");
        page.write("one", "gamma\n");
        assertThat(Files.readString(folder.resolve("chaos.md")))
                .startsWith("# Chaos on real processes")
                .doesNotContain("alpha")
                .containsSubsequence("<!-- one -->", "gamma", "<!-- two -->", "beta", "<!-- end of two -->");
    }

    @Test
    void attributesFailuresToANodeFaultNotAConcurrentChange() {
        InjectedFault kill = faults.getFirst();
        faults.clear();
        faults.add(kill);
        faults.add(new InjectedFault(
                FaultKind.SCALE_UP,
                "3 to 6",
                Set.of(),
                new FaultInterval("change", 0, 60 * SECOND),
                InjectedFault.Recovery.NONE));
        put(quorum, "q-near", "v", (int) (kill.fault().fromNanos() / SECOND) * PER_SECOND, Outcome.unknown("reset"));
        put(quorum, "q-far", "v", 40 * PER_SECOND, Outcome.notApplied("OVERLOADED"));
        assertThat(FaultFigures.of(run()))
                .extracting(FaultFigures::failed, FaultFigures::unknown)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(1L, 1L), org.assertj.core.groups.Tuple.tuple(1L, 0L));
    }

    @Test
    void thePlotOfALongRunStaysSmall(@TempDir Path folder) throws IOException {
        for (int i = 0; i < 7_200; i++) {
            put(quorum, "q" + i % 50, "late" + i, SECONDS * PER_SECOND + i * PER_SECOND, Outcome.applied());
        }
        Path plot = folder.resolve("plot.svg");
        TimelinePlot.write(Timeline.of(run()), faults, plot);
        assertThat(Files.size(plot)).isLessThan(50_000);
    }
}
