package io.kvcluster.e2e.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures how clients experience a new cluster, a rolling restart and kills, with etcd as the reference. See bench/restart.md. */
@Scenario
final class RestartBench {
    private static final List<String> PARTS = List.of("rolling", "etcd", "failover", "crash");
    private static final String WARM_UP = "warmUpSeconds";

    private final List<String> parts = words("bench.parts", PARTS, PARTS.subList(0, 2));
    private final List<String> kinds = words("bench.clients", Clients.KINDS, Clients.KINDS);
    private final int rate = BenchReport.setting("rate", "RATE", 180, 10);
    private final int callers = BenchReport.setting("callers", "e2e.bench.callers", 24, kinds.size());
    private final Duration round = Duration.ofSeconds(BenchReport.setting("round", "ROUND", 20, 2));
    private final Duration rehearsal = Duration.ofSeconds(BenchReport.setting("warm", "WARM", 10, 1));
    private final boolean isProtected =
            words("bench.protected", List.of("true", "false"), List.of()).contains("true");
    private final Optional<String> cpuLimit = Settings.text("bench.cpu");
    private final BenchReport report = new BenchReport("restart");
    private final List<String> failures = new ArrayList<>();
    private final Target target;

    RestartBench(Target target) throws IOException {
        this.target = target;
    }

    private static List<String> words(String property, List<String> allowed, List<String> otherwise) {
        List<String> words = Settings.text(property)
                .map(text -> List.of(text.strip().split("[ ,]+")))
                .orElse(otherwise);
        assertThat(words).as("e2e." + property).isSubsetOf(allowed);
        return words;
    }

    @Test
    void measure(@TempDir Path directory) throws IOException {
        assertThat(cpuLimit.isPresent() && target.abilities().contains(Ability.LOCAL_MODE))
                .withFailMessage("e2e.bench.cpu needs Kubernetes, because local mode does not enforce CPU limits")
                .isFalse();
        assertThat(isProtected && !target.abilities().contains(Ability.S3))
                .withFailMessage("e2e.bench.protected needs S3_HOST on Kubernetes")
                .isFalse();
        Optional<String> etcd = parts.contains("etcd") ? Optional.of(Etcd.version()) : Optional.empty();
        report.line("Load: %d op/s from %d callers", rate, callers);
        if (!parts.equals(List.of("etcd"))) {
            rehearse();
            try (Bucket bucket = isProtected ? new Bucket(target, directory) : null;
                    KvStore store = new KvStore(target, "restart", spec(Optional.ofNullable(bucket)))) {
                measureKvcluster(store);
            }
        }
        if (etcd.isPresent()) {
            try (Etcd store = new Etcd(directory)) {
                store.start();
                report.line("%n## %s%n", etcd.get());
                var _ = rollingRestart("etcd", store, List.of("etcd"), _ -> store.caller());
                idle(store);
            }
        }
        assertThat(failures).as("failures of kvcluster").isEmpty();
    }

    /** Compiles this JVM's clients against another cluster, which is deleted before the measurement. */
    private void rehearse() throws IOException {
        Spec spec = withClientPorts(Spec.single(target)).with("partitions", 8);
        try (KvStore store = new KvStore(
                        target, "rehearsal", spec.fields().containsKey(WARM_UP) ? spec.with(WARM_UP, 0) : spec);
                Clients clients = new Clients(store.service());
                OpenLoop _ = new OpenLoop(kinds, clients::caller, callers, 2 * rate)) {
            OpenLoop.pause(rehearsal);
        }
    }

    private Spec withClientPorts(Spec base) {
        Spec spec = base.with("resp", Map.of());
        return isProtected ? spec.requiringAuthentication(List.of()) : spec;
    }

    /** Starts from the operator's defaults for resources, JVM flags, failure detection and the warm-up. */
    private Spec spec(Optional<Bucket> bucket) {
        JsonNode template = new ObjectMapper().valueToTree(target.podTemplate());
        template.withObject("/spec/containers/0").remove(List.of("resources", "env"));
        Spec spec = withClientPorts(Spec.of(target)).without("healing").with("podTemplate", template);
        if (Settings.text("warmUp").isEmpty()) {
            spec = spec.without(WARM_UP);
        }
        Map<String, String> limits = new HashMap<>();
        cpuLimit.ifPresent(cpu -> limits.put("cpu", cpu));
        if (bucket.isPresent()) {
            limits.put("memory", "512Mi");
            spec = spec.with("backup", bucket.get().location());
        }
        return limits.isEmpty() ? spec : spec.with("resources", Map.of("limits", limits));
    }

    private void measureKvcluster(KvStore store) throws IOException {
        try (Clients clients = new Clients(store.service())) {
            report.line(
                    "%n## kvcluster, %s%s%s%n",
                    target.name(),
                    isProtected ? ", with TLS, tokens and backups in 512Mi pods" : "",
                    cpuLimit.map(cpu -> ", CPU limit " + cpu).orElse(""));
            if (parts.contains("rolling")) {
                failures.addAll(rollingRestart("kvcluster", store, kinds, clients::caller));
                checkCounters(clients);
                idle(store);
            } else {
                // The kills need data and Raft groups.
                try (OpenLoop _ = new OpenLoop(kinds, clients::caller, callers, rate)) {
                    OpenLoop.pause(round);
                }
            }
            if (isProtected) {
                Backups.awaitRecoverable(store.cluster());
            }
            kills(store, clients);
        }
    }

    /** Returns the failures. The restart's operations include those of half a round after it, which the last member also serves. */
    private List<String> rollingRestart(String name, Store store, List<String> of, Function<String, Caller> newCaller)
            throws IOException {
        try (OpenLoop load = new OpenLoop(of, newCaller, callers, rate)) {
            OpenLoop.pause(round);
            Duration began = load.elapsed();
            store.restart();
            Duration took = load.elapsed().minus(began);
            OpenLoop.pause(round.dividedBy(2));
            Measurement measurement = new Measurement(name, load.stop(), began);
            report.line(
                    "Ready after %.1f s. The rolling restart took %.1f s.%n",
                    store.timeUntilReady().toMillis() / 1e3, took.toMillis() / 1e3);
            measurement.write(report);
            return measurement.failures();
        }
    }

    private void checkCounters(Clients clients) throws IOException {
        long stored = clients.storedIncrements();
        String result =
                "Redis counted " + stored + " of " + clients.acknowledgedIncrements() + " acknowledged increments";
        report.line("%n%s.", result);
        if (stored != clients.acknowledgedIncrements()) {
            failures.add(result);
        }
    }

    private void idle(Store store) throws IOException {
        var _ = store.cpuTimes(); // A node's first scrape loads classes.
        OpenLoop.pause(round.dividedBy(2));
        List<Duration> before = store.cpuTimes();
        long start = System.nanoTime();
        OpenLoop.pause(round);
        List<Duration> after = store.cpuTimes();
        double nanos = System.nanoTime() - start;
        report.line(
                "%nCPU time of each idle member, as a share of one core: %s",
                IntStream.range(0, before.size())
                        .mapToObj(i -> String.format(
                                Locale.ROOT,
                                "%.1f%%",
                                100 * after.get(i).minus(before.get(i)).toNanos() / nanos))
                        .toList());
    }

    private void kills(KvStore store, Clients clients) throws IOException {
        Kills kills = new Kills(store);
        if (parts.contains("failover")) {
            store.cluster().awaitSettled();
            Map<String, String> before = store.cluster().incarnations();
            List<Long> millis = kills.failover(round.dividedBy(2));
            report.line(
                    "%nFrom kill -9 of an idle leader to a `strong` put: median %d ms, by key %s",
                    BenchReport.median(millis), millis);
            store.cluster()
                    .awaitStatus(
                            "restarted", _ -> !store.cluster().incarnations().equals(before));
        }
        if (parts.contains("crash")) {
            store.cluster().awaitSettled();
            List<Long> millis = kills.crash(clients);
            report.line(
                    "%nFrom kill -9 of all pods to the first put: HTTP `quorum` %d ms, HTTP `strong` %d ms, Java client %d ms",
                    millis.get(0), millis.get(1), millis.get(2));
        }
    }
}
