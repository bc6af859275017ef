package io.kvcluster.e2e.overload;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.ValuePage;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Large callers at one level and over one protocol, beside watches, prefix reads and a client with small values. */
record Phase(Level level, Protocol protocol) {
    static final String LARGE_PUTS = "large puts";
    static final String LARGE_GETS = "large gets";
    static final String SMALL = "1 KiB at 100 op/s";
    static final String PREFIX_READS = "prefix reads";

    private static final int CALLERS = (int) Settings.number("overload.callers", 32);
    private static final int VALUE_BYTES = (int) Settings.number("overload.size", 1 << 20);
    private static final int WATCHES = (int) Settings.number("overload.watches", 100);
    private static final Duration LENGTH = Duration.ofSeconds(Settings.number("overload.seconds", 5));
    private static final Duration SMALL_INTERVAL = Duration.ofMillis(10);
    private static final int MIN_SMALL_PERCENT = 99;

    /** Each level has its own keys, because Raft keeps control of a key after a strong write. */
    static Keys largeKeys(Level level) {
        return new Keys("large/" + level.label() + "/", Math.ceilDiv(CALLERS, 2), VALUE_BYTES);
    }

    static Keys smallKeys(Level level) {
        return new Keys("small/" + level.label() + "/", 500, 1_024);
    }

    Outcomes run(Cluster cluster, Keys stored, Runnable onStart) throws Exception {
        Outcomes outcomes = new Outcomes();
        Keys large = largeKeys(level);
        try (Load load = new Load(outcomes)) {
            List<Protocol.Caller> callers = protocol.connect(cluster, level, load);
            KvClient lister = load.own(cluster.connect());
            Watches.start(cluster, large, WATCHES, load);
            onStart.run();
            LivenessProbes.start(cluster, load);
            startSmallClient(load.own(cluster.connect()), load);
            startPrefixReads(lister, large, load);
            startPrefixReads(lister, stored, load);
            for (int i = 0; i < CALLERS; i++) {
                Protocol.Caller caller = callers.get(i % callers.size());
                load.repeatOnVirtualThread(() -> {
                    boolean put = ThreadLocalRandom.current().nextBoolean();
                    int index = large.any();
                    load.complete(
                            put ? LARGE_PUTS : LARGE_GETS, caller.call(put, large.key(index), large.value(index)));
                });
            }
            load.pause(LENGTH);
        }
        return outcomes;
    }

    /** Sends requests one at a time, so that this JVM compiles its client code before the callers compete for the CPU. */
    void warmUp(Cluster cluster) throws Exception {
        Keys large = largeKeys(level);
        try (Load load = new Load(new Outcomes())) {
            Protocol.Caller caller = protocol.connect(cluster, level, load).getFirst();
            for (int i = 0; i < CALLERS; i++) {
                int index = large.any();
                var _ = caller.call(i % 4 == 0, large.key(index), large.value(index));
            }
        }
    }

    /** An open loop with the default timeout, so that a stall fails every operation that was due during it. */
    private void startSmallClient(KvClient client, Load load) {
        Keys keys = smallKeys(level);
        RequestOptions options = RequestOptions.DEFAULT.at(level);
        List<CompletableFuture<?>> sent = new ArrayList<>();
        load.own(() -> sent.forEach(CompletableFuture::join));
        long start = System.nanoTime();
        load.repeat(() -> {
            int index = keys.any();
            CompletableFuture<? extends Outcome> operation = sent.size() % 2 == 0
                    ? client.putAsync(keys.key(index), keys.value(index), options)
                    : client.getAsync(keys.key(index), options);
            sent.add(operation.thenAccept(outcome -> load.count(SMALL, Outcomes.of(outcome, keys.value(index)))));
            load.pause(SMALL_INTERVAL.multipliedBy(sent.size()).minusNanos(System.nanoTime() - start));
        });
    }

    private static void startPrefixReads(KvClient client, Keys keys, Load load) {
        load.repeat(() -> load.complete(
                PREFIX_READS,
                switch (client.values(keys.prefix(), keys.key(keys.any()), 1_000, Duration.ofSeconds(10))) {
                    case KvClient.Answer.Got<ValuePage> _ -> Outcomes.OK;
                    case KvClient.Answer.Failed<ValuePage> failed -> failed.reason();
                }));
    }

    static List<String> violations(Outcomes outcomes) {
        List<String> violations = new ArrayList<>();
        if (outcomes.successPercent(SMALL) < MIN_SMALL_PERCENT) {
            violations.add("fewer than " + MIN_SMALL_PERCENT + "% of the small operations succeeded: "
                    + outcomes.byOutcome(SMALL));
        }
        if (outcomes.successPercent(LivenessProbes.CLIENT) < 100) {
            violations.add("a liveness probe failed: " + outcomes.byOutcome(LivenessProbes.CLIENT));
        }
        for (String client : List.of(LARGE_PUTS, LARGE_GETS)) {
            if (outcomes.successes(client) == 0) {
                violations.add(client + " made no progress: " + outcomes.byOutcome(client));
            }
        }
        if (outcomes.hasWrongReads()) {
            violations.add("a read found no value or a wrong one");
        }
        return violations;
    }
}
