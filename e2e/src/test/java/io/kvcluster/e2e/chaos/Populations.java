package io.kvcluster.e2e.chaos;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The clients of a run: many on few keys, few on many keys, some at weaker levels, some that mix levels, some that share keys with Redis clients, and some with values of all sizes. */
final class Populations implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final long LOAD_PERCENT = Settings.number("chaos.load", 100);
    private static final Duration RETRIED_PACE = pace(36, Settings.number("chaos.retriedLoad", 100));
    private static final String REDIS = "redis";
    static final List<TrafficPlan> PLANS = List.of(
            new TrafficPlan("hot", 12, 96, pace(32), Level.QUORUM, TIMEOUT, 50, 5),
            new TrafficPlan("many", 4, 4_000, pace(40), Level.QUORUM, TIMEOUT, 70, 20),
            new TrafficPlan("eventual", 2, 200, pace(80), Level.EVENTUAL, TIMEOUT, 50, 10),
            new TrafficPlan("one", 2, 200, pace(80), Level.ONE, TIMEOUT, 50, 10),
            new TrafficPlan("strong", 16, 64, pace(64), Level.STRONG, TIMEOUT, 50, 5).withCompareAndSet(30),
            new TrafficPlan("mixed", 4, 64, pace(40), Level.STRONG, TIMEOUT, 50, 5).mixedWith(Level.QUORUM),
            new TrafficPlan(REDIS, 8, 16, pace(40), Level.STRONG, TIMEOUT, 50, 0)
                    .withCompareAndSet(30)
                    .mixedWith(Level.QUORUM),
            // These have their own pace, to reach 100,000 operations with a faulty minority. A delete that applies late
            // would look like a lost put.
            new TrafficPlan("retried-eventual", 8, 200, RETRIED_PACE, Level.EVENTUAL, TIMEOUT, 50, 0).withRetries(),
            new TrafficPlan("retried-strong", 8, 200, RETRIED_PACE, Level.STRONG, TIMEOUT, 50, 5).withRetries(),
            // The TTL outlasts the run, so that a backup and a link have expiry times to preserve.
            new TrafficPlan("sized", 2, 200, pace(400), Level.QUORUM, TIMEOUT, 50, 5)
                    .withAllSizes()
                    .withTtl(Duration.ofDays(30)),
            new TrafficPlan("sized-strong", 2, 100, pace(400), Level.STRONG, TIMEOUT, 50, 5)
                    .withAllSizes()
                    .withCompareAndSet(30));

    private static final TrafficPlan HOT = PLANS.getFirst();

    private static Duration pace(long millis) {
        return pace(millis, LOAD_PERCENT);
    }

    private static Duration pace(long millis, long loadPercent) {
        return Duration.ofMillis(100 * millis).dividedBy(loadPercent);
    }

    static List<String> hotKeys() {
        return HOT.allKeys();
    }

    private final List<Traffic> traffic = new ArrayList<>();

    Populations(Cluster cluster) {
        for (TrafficPlan plan : PLANS) {
            traffic.add(
                    plan.prefix().equals(REDIS) ? Traffic.startWithRedis(cluster, plan) : Traffic.start(cluster, plan));
        }
    }

    long acknowledged() {
        return traffic.stream().mapToLong(Traffic::acknowledged).sum();
    }

    long failed() {
        return traffic.stream().mapToLong(Traffic::failed).sum();
    }

    List<Population> stop() {
        traffic.forEach(Traffic::close);
        List<Population> populations = new ArrayList<>();
        for (int i = 0; i < PLANS.size(); i++) {
            Traffic each = traffic.get(i);
            TrafficPlan plan = PLANS.get(i);
            String levels = plan.prefix().equals(REDIS)
                    ? "Redis port"
                    : Stream.concat(Stream.of(plan.level()), plan.otherLevels().stream())
                            .map(Level::label)
                            .collect(Collectors.joining(" and ", "", plan.retries() ? " with retries" : ""));
            populations.add(new Population(
                    plan.prefix(), plan.level(), levels, each.stop().history(), each.newestAcknowledged()));
        }
        return populations;
    }

    @Override
    public void close() {
        traffic.forEach(Traffic::close);
    }
}
