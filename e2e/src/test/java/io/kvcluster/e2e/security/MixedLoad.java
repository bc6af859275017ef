package io.kvcluster.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import java.time.Duration;
import java.util.function.Supplier;

/** Clients at the levels quorum and strong, with 240 operations per second in total. No operation may fail. */
final class MixedLoad implements AutoCloseable {
    private static final int OPERATIONS_PER_STEP = 100;

    private final Target target;
    private final Results results;
    private final Traffic quorum;
    private final Traffic strong;

    /** @param name the prefix of the keys, and the name of the results */
    MixedLoad(Target target, String name, Supplier<KvClient> clients) {
        this.target = target;
        this.results = Results.of(name, target);
        this.quorum = Traffic.start(clients.get(), TrafficPlan.steady(name + "-quorum"));
        this.strong = Traffic.start(
                clients.get(),
                new TrafficPlan(
                                name + "-strong",
                                6,
                                60,
                                Duration.ofMillis(50),
                                Level.STRONG,
                                Duration.ofSeconds(5),
                                50,
                                5)
                        .withCompareAndSet(30));
        awaitProgress();
    }

    /** Runs a change under the load, and records its duration. */
    void during(String step, Runnable change) {
        long start = System.nanoTime();
        change.run();
        long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
        results.with(step + "Seconds", seconds);
        System.out.println("e2e " + step + " took " + seconds + " s; failed operations so far: "
                + (quorum.failed() + strong.failed()));
        awaitProgress();
    }

    void record(String name, long value) {
        results.with(name, value);
    }

    private void awaitProgress() {
        quorum.awaitMore(OPERATIONS_PER_STEP, target.patience());
        strong.awaitMore(OPERATIONS_PER_STEP, target.patience());
    }

    /** Stops the clients, and asserts that no operation failed and that the strong ones were linearizable. */
    void assertNoFailure() {
        TrafficReport quorumReport = quorum.stop();
        TrafficReport strongReport = strong.stop();
        results.with("quorumOperations", quorumReport.operations().size())
                .with("strongOperations", strongReport.operations().size())
                .with(
                        "failed",
                        quorumReport.failures().size() + strongReport.failures().size())
                .with(
                        "longestGapMillis",
                        Math.max(
                                quorumReport.longestGap().toMillis(),
                                strongReport.longestGap().toMillis()))
                .publish();
        assertThat(quorumReport.failures()).isEmpty();
        assertThat(strongReport.failures()).isEmpty();
        var checked = HistoryChecker.linearizable().check(strongReport.history());
        assertThat(checked.passed()).as("%s", checked).isTrue();
    }

    @Override
    public void close() {
        quorum.close();
        strong.close();
    }
}
