package io.kvcluster.e2e.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.production.CrashWatch;
import io.kvcluster.e2e.production.EventLoops;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No client can crash a node or starve another client. The defaults are a small version of {@code make overload}. */
@Scenario
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_SATURATION)
final class OverloadE2E {
    private static final List<String> MEMORY = list("memory", Production.MEMORY);
    private static final List<Level> LEVELS =
            list("levels", "eventual,quorum,strong").stream().map(Level::parse).toList();
    private static final List<Protocol> PROTOCOLS =
            list("protocols", "JAVA,GRPC,HTTP").stream().map(Protocol::valueOf).toList();
    private static final Duration RECOVERY = Duration.ofMinutes(10 * Settings.slowness());

    private final Target target;
    private final Keys stored = new Keys("stored/", (int) Settings.number("overload.keys", 20_000), 32);
    private final List<String> violations = new ArrayList<>();
    private final List<String> smallClient =
            new ArrayList<>(List.of("| phase | small operations that succeeded | outcomes |", "|---|---|---|"));
    private final long startNanos = System.nanoTime();

    OverloadE2E(Target target) {
        this.target = target;
    }

    private static List<String> list(String name, String otherwise) {
        return List.of(Settings.text("overload." + name).orElse(otherwise).split(","));
    }

    @Test
    void nodesSurviveAndSmallOperationsSucceed(@TempDir Path directory) throws Exception {
        List<Keys> all = new ArrayList<>(List.of(stored));
        LEVELS.forEach(level -> all.addAll(List.of(Phase.smallKeys(level), Phase.largeKeys(level))));
        try (Production production = new Production(target, directory)) {
            Cluster cluster = production.create("overload", spec(production, MEMORY.getFirst()));
            try (CrashWatch watch = new CrashWatch(cluster)) {
                progress("loading the keys");
                all.forEach(keys -> keys.writeAll(cluster));
                for (Protocol protocol : PROTOCOLS) {
                    new Phase(LEVELS.getFirst(), protocol).warmUp(cluster);
                }
                overload(cluster, watch, MEMORY.getFirst());
                for (String memory : MEMORY.subList(1, MEMORY.size())) {
                    progress("changing the memory to " + memory);
                    rollOut(cluster, spec(production, memory));
                    overload(cluster, watch, memory);
                }
                progress("reading every key");
                all.forEach(keys -> keys.readAll(cluster));
                progress("writing every key");
                all.forEach(keys -> keys.writeAll(cluster));
                violations.addAll(watch.crashes());
            }
        } finally {
            new BenchReport("overload-phases").line("%s", String.join("\n", smallClient));
        }
        progress(violations.size() + " violations");
        assertThat(violations).isEmpty();
    }

    private static Spec spec(Production production, String memory) {
        Spec spec = production.spec(memory).withOptimizingCompiler();
        return Settings.text("warmUp").isPresent() ? spec : spec.withWarmUp();
    }

    private static void rollOut(Cluster cluster, Spec spec) {
        Collection<String> before = cluster.incarnations().values();
        cluster.apply(spec);
        await("every pod is recreated")
                .atMost(RECOVERY)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Collections.disjoint(before, cluster.incarnations().values()));
        cluster.awaitSettled(RECOVERY);
        EventLoops.assertDifferent(cluster);
    }

    private void overload(Cluster cluster, CrashWatch watch, String memory) throws Exception {
        Healing healing = new Healing(cluster);
        Set<String> neverServed = new TreeSet<>(Set.of(Phase.PREFIX_READS, Watches.CLIENT));
        for (Level level : LEVELS) {
            for (Protocol protocol : PROTOCOLS) {
                String name = memory + ", " + level.label() + ", " + protocol;
                healing.ensureStarted();
                progress(name + ": connecting");
                Outcomes outcomes = new Phase(level, protocol)
                        .run(cluster, stored, () -> progress("the load starts; " + healing.describe()));
                progress("the load has ended; " + healing.describe() + "\n" + outcomes.table());
                smallClient.add(String.format(
                        Locale.ROOT,
                        "| %s | %.2f%% | %s |",
                        name,
                        outcomes.successPercent(Phase.SMALL),
                        outcomes.byOutcome(Phase.SMALL)));
                Phase.violations(outcomes).forEach(violation -> violations.add(name + ": " + violation));
                neverServed.removeIf(client -> outcomes.successes(client) > 0);
                assertThat(watch.crashes()).as("crashes at %s", name).isEmpty();
            }
        }
        neverServed.forEach(client -> violations.add(memory + ": " + client + " succeeded in no phase"));
        await("the member has healed")
                .atMost(RECOVERY)
                .pollInterval(Duration.ofSeconds(1))
                .until(healing::isComplete);
        progress("the member has healed");
        Production.awaitArchived(cluster, RECOVERY);
        progress("the archive has caught up");
        cluster.awaitSettled(RECOVERY);
    }

    private void progress(String what) {
        System.out.println(
                "overload " + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s: " + what);
    }
}
