package io.kvcluster.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.backup.Contents;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.link.Regions;
import io.kvcluster.e2e.production.CrashWatch;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TxnTraffic;
import io.kvcluster.e2e.watch.WatchRun;
import io.kvcluster.e2e.watch.WatchWorkload;
import io.kvcluster.history.History;
import io.kvcluster.proto.ring.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test behind {@code make chaos}. The package documentation lists its steps. */
@Scenario
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag("chaos")
@Tag(Ability.NEEDS_KILL_9)
@Tag(Ability.NEEDS_PAUSE)
@Tag(Ability.NEEDS_KILL_OPERATOR)
@Tag(Ability.NEEDS_S3)
final class ChaosE2E {
    private static final String NAME = "chaos";
    private static final int PARTITIONS = 16;
    private static final Duration LENGTH = Duration.ofSeconds(Settings.number("chaos.seconds", 1_800));
    private static final long SEED = Settings.number("chaos.seed", 1);
    private static final double MIN_RATE = 300.0 / Settings.slowness();
    private static final int LANES = 3;
    /** Names of the fault types to exclude. */
    private static final List<String> EXCLUDED_FAULTS =
            List.of(Settings.text("chaos.without").orElse("").split(","));
    /** The time limit for replicas to converge after the last operation. */
    private static final Duration CONVERGENCE =
            Duration.ofSeconds(Settings.number("chaos.convergence", 120 * Settings.slowness()));

    /** Watches read changed keys at quorum, which can repair replicas. Without them, convergence depends more on hints and anti-entropy. */
    private static final boolean WATCH =
            !Settings.text("chaos.watch").orElse("true").equals("false");

    private static final boolean LINK = Settings.number("chaos.link", 0) != 0;

    private final Target target;

    ChaosE2E(Target target) {
        this.target = target;
    }

    @Test
    void guaranteesHoldDuringNodeFaultsOperatorKillsAndRingChanges(@TempDir Path directory) throws Exception {
        ChaosChecker checker = new ChaosChecker(MIN_RATE); // throws if its self-test fails
        List<FaultKind> kinds = FaultKind.of(target.abilities()).stream()
                .filter(kind -> !EXCLUDED_FAULTS.contains(kind.name()))
                .toList();
        List<DrillCluster> drills = RecoveryDrills.selected(target);
        ChaosRun run;
        try (Production production = new Production(target, directory)) {
            Spec spec = production.spec(Production.MEMORY).with("partitions", PARTITIONS);
            Cluster cluster = production.create(NAME, Settings.text("warmUp").isPresent() ? spec : spec.withWarmUp());
            try (Regions link = LINK
                            ? Regions.protectedLink(
                                    cluster, production.absent(NAME + "-secondary"), oneMember(production))
                            : null;
                    CrashWatch crashes = new CrashWatch(cluster)) {
                Optional<Cluster> secondary = Optional.ofNullable(link).map(Regions::west);
                secondary.ifPresent(crashes::add);
                run = mainRun(
                        cluster,
                        kinds,
                        crashes,
                        () -> checkCopies(production, cluster, secondary, crashes),
                        time -> production.valuesAt(cluster, time, oneMember(production)));
            }
        }
        System.out.println("chaos: checking " + run.populations().size() + " histories");
        if (!drills.isEmpty()) {
            // Written now as well, so that the main run has its results even if a drill aborts the test.
            write(run, checker.problems(run));
            run = run.withDrills(RecoveryDrills.run(target, drills, SEED));
        }
        List<Violation> problems = checker.problems(run);
        System.out.println(write(run, problems));
        assertThat(problems).as("%d problems", problems.size()).isEmpty();
    }

    private ChaosRun mainRun(
            Cluster cluster,
            List<FaultKind> kinds,
            CrashWatch crashes,
            Supplier<Map<Guarantee, List<String>>> checkCopies,
            Function<Instant, Optional<Map<String, Contents.Value>>> restore)
            throws Exception {
        ClusterHealth health = new ClusterHealth(cluster);
        try (Containers containers = new Containers(cluster);
                KvClient client = cluster.connect();
                Probes probes = new Probes(client);
                WatchWorkload watchers = WATCH ? new WatchWorkload(cluster, "") : null;
                Populations clients = new Populations(cluster);
                TxnTraffic transactions = new TxnTraffic(cluster.connect(), Duration.ofMillis(150));
                ProgressLine progress = new ProgressLine(clients, LENGTH)) {
            ChaosState state = new ChaosState(target, cluster, health, progress, kinds, LENGTH);
            List<String> flaws = new ArrayList<>();
            ChangeLane changes = new ChangeLane(state, kinds, SEED);
            CutCheck cuts = CutCheck.startingNow();
            runLanes(
                    state,
                    List.of(
                            new NodeLane(state, new FaultInjector(state, crashes, kinds, SEED), probes),
                            new ControlPlaneLane(state, kinds, SEED),
                            changes));
            Duration lasted = state.elapsed();
            progress.print("faults have stopped; scaling back to three members");
            if (changes.restoreInitialShape()) {
                state.await("the status reports a settled cluster", target.patience(), () -> isSettled(cluster));
            }
            List<Population> populations = new ArrayList<>(clients.stop());
            populations.add(probes.stop());
            List<String> anomalies = transactions.finish();
            progress.print(transactions.toString());
            Optional<WatchWorkload> workload = Optional.ofNullable(watchers);
            workload.ifPresent(WatchWorkload::stopWriting);
            progress.print("all clients have stopped; waiting until the replicas are equal");
            Map<String, String> stores = stores(cluster);
            ReplicaReader.Settled settled =
                    new ReplicaReader(client, stores).awaitEqual(keys(populations), CONVERGENCE, progress::print);
            List<String> storeIds = List.copyOf(stores.keySet());
            Digests.Comparison digests = new Digests(client, storeIds).awaitEqual(storeIds.size(), CONVERGENCE);
            progress.print(digests.toString());
            flaws.addAll(health.flaws(ChangeLane.INITIAL_SHAPE));
            List<History> histories = Stream.concat(
                            populations.stream().map(Population::history), Stream.of(transactions.writes()))
                    .toList();
            Optional<WatchRun> watches = workload.map(running -> {
                progress.print("comparing the watchers' caches with the store");
                WatchRun finished = running.finish(client, histories, CONVERGENCE);
                running.close();
                return finished;
            });
            // Before the recovery check, which would replace every value that the faults could have affected.
            progress.print("comparing the backup" + (LINK ? " and the secondary" : "") + " with the store");
            Map<Guarantee, List<String>> findings = new EnumMap<>(checkCopies.get());
            progress.print("restoring times during the faults");
            findings.put(Guarantee.BACKUP_CUT, cuts.violations(lasted, populations, restore));
            progress.print("reading and writing every key at every level");
            RecoveryCheck.Result recovery = RecoveryCheck.run(cluster, client, ledger(settled), DataLoss.NONE);
            findings.put(Guarantee.TRANSACTIONS, anomalies);
            findings.put(Guarantee.NO_CRASH, crashes.crashes());
            return new ChaosRun(
                    lasted,
                    kinds,
                    state.injectedFaults(),
                    populations,
                    containers.starts(),
                    settled.replicaValues(),
                    settled.equalAfter(),
                    digests,
                    flaws,
                    state.problems(),
                    findings,
                    watches,
                    Optional.of(recovery),
                    List.of());
        }
    }

    /** The values on the replicas, which {@link ChaosChecker} compares with the histories. */
    private static Ledger ledger(ReplicaReader.Settled settled) {
        Ledger ledger = new Ledger();
        settled.replicaValues()
                .forEach((key, copies) ->
                        ledger.acknowledged(key, copies.getFirst().value()));
        return ledger;
    }

    private static Spec oneMember(Production production) {
        return production.oneMember().with("partitions", PARTITIONS);
    }

    private static Map<Guarantee, List<String>> checkCopies(
            Production production, Cluster cluster, Optional<Cluster> secondary, CrashWatch crashes) {
        CopyCheck check = new CopyCheck(CopyCheck.read(cluster));
        Map<Guarantee, List<String>> findings = new EnumMap<>(Guarantee.class);
        secondary.ifPresent(linked -> findings.put(Guarantee.SECONDARY_EQUAL, check.ofSecondary(linked, CONVERGENCE)));
        Cluster restored = production.absent(NAME + "-restored");
        crashes.add(restored);
        findings.put(
                Guarantee.BACKUP_EQUAL,
                check.ofRestore(() -> production.restore(cluster, restored, oneMember(production))));
        return findings;
    }

    /**
     * Runs the lanes concurrently and waits for all of them.
     *
     * @throws Exception if a lane threw, which indicates a bug in the harness
     */
    private static void runLanes(ChaosState state, List<Runnable> lanes) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(LANES)) {
            List<Future<?>> running = new ArrayList<>();
            lanes.forEach(lane -> running.add(threads.submit(() -> {
                try {
                    lane.run();
                } finally {
                    state.end(); // stops the other lanes if this one threw
                }
            })));
            for (Future<?> lane : running) {
                lane.get();
            }
        }
    }

    private static boolean isSettled(Cluster cluster) {
        return cluster.has("Available", "True")
                && !cluster.has("Progressing", "True")
                && cluster.blockers().isEmpty();
    }

    /** Returns the member names by store ID. */
    private static Map<String, String> stores(Cluster cluster) {
        Map<String, String> stores = new LinkedHashMap<>();
        for (Member member : cluster.ring().orElseThrow().members()) {
            stores.put(member.getStoreId(), member.getName());
        }
        return stores;
    }

    private static List<String> keys(List<Population> populations) {
        TreeSet<String> keys = new TreeSet<>();
        for (Population population : populations) {
            population.history().operations().forEach(operation -> keys.add(operation.key()));
            Map<String, Acknowledged> newest = population.newest();
            keys.addAll(newest.keySet());
        }
        return List.copyOf(keys);
    }

    /** Writes the results page, and returns a summary. */
    private String write(ChaosRun run, List<Violation> problems) throws IOException {
        Path folder = Path.of(Settings.text("chaos.results").orElse("target/chaos"));
        String command = target.name().equals("local") ? "make chaos" : "make e2e-k8s SUITE=chaos";
        String other = Settings.text("otherNodeImage")
                .map(image -> " OTHER_NODE_IMAGE=" + image)
                .orElse("");
        List<String> properties = Stream.of(
                        "slowness",
                        "loops",
                        "warmUp",
                        "chaos.maxSeconds",
                        "storage.size",
                        "chaos.load",
                        "chaos.retriedLoad",
                        "chaos.members",
                        "chaos.without",
                        "chaos.convergence",
                        "chaos.recovery",
                        "chaos.restores",
                        "chaos.drills",
                        "chaos.watch")
                .flatMap(name -> Settings.text(name).map(value -> "-De2e." + name + "=" + value).stream())
                .toList();
        String arguments = properties.isEmpty() ? "" : " E2E_ARGS=\"" + String.join(" ", properties) + "\"";
        ChaosReport report = new ChaosReport(
                run,
                FaultFigures.of(run),
                problems,
                target.name(),
                command + " SECONDS=" + LENGTH.toSeconds() + " INJECTIONS=" + ChaosChecker.MIN_INJECTIONS + " SEED="
                        + SEED + (LINK ? " LINK=1" : "") + other + arguments);
        Path page = report.write(folder);
        return report.summary(page, Traffic.FOLDER);
    }
}
