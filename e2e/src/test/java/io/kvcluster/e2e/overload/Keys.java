package io.kvcluster.e2e.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.BatchItem;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Numbered keys, each with a fixed incompressible value, so that every read can be checked. */
final class Keys {
    private static final int DISTINCT_VALUES = 65_521;
    private static final int BATCHES_IN_FLIGHT = 4;
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));

    private final String prefix;
    private final int count;
    private final int valueBytes;
    private final ByteString random;

    Keys(String prefix, int count, int valueBytes) {
        this.prefix = prefix;
        this.count = count;
        this.valueBytes = valueBytes;
        byte[] bytes = new byte[valueBytes + DISTINCT_VALUES];
        new Random(prefix.hashCode()).nextBytes(bytes);
        this.random = ByteString.copyFrom(bytes);
    }

    ByteString prefix() {
        return ByteString.copyFromUtf8(prefix);
    }

    int any() {
        return ThreadLocalRandom.current().nextInt(count);
    }

    ByteString key(int index) {
        return ByteString.copyFromUtf8(prefix + index);
    }

    ByteString value(int index) {
        return random.substring(index % DISTINCT_VALUES, index % DISTINCT_VALUES + valueBytes);
    }

    void writeAll(Cluster cluster) {
        sweep(cluster, index -> new BatchItem.Put(key(index), value(index)));
    }

    void readAll(Cluster cluster) {
        sweep(cluster, index -> new BatchItem.Get(key(index)));
    }

    private void sweep(Cluster cluster, IntFunction<BatchItem> operation) {
        int batch = Math.clamp((1 << 20) / (valueBytes + 1), 1, 500);
        AtomicInteger next = new AtomicInteger();
        try (KvClient client = cluster.connect();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Runnable worker = () -> {
                for (int from; (from = next.getAndAdd(batch)) < count; ) {
                    List<Integer> pending = new ArrayList<>(IntStream.range(from, Math.min(count, from + batch))
                            .boxed()
                            .toList());
                    await("a batch of " + prefix)
                            .pollInSameThread()
                            .pollDelay(Duration.ZERO)
                            .atMost(cluster.target().patience())
                            .until(() -> send(client, pending, operation), Set::isEmpty);
                }
            };
            Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
                    .limit(BATCHES_IN_FLIGHT)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Removes the operations that succeed from {@code pending}, and returns the reasons of the others. */
    private Set<String> send(KvClient client, List<Integer> pending, IntFunction<BatchItem> operation) {
        List<Outcome> outcomes =
                client.batch(pending.stream().map(operation::apply).toList(), QUORUM);
        Set<String> reasons = new TreeSet<>();
        for (int i = pending.size() - 1; i >= 0; i--) {
            String outcome = Outcomes.of(outcomes.get(i), value(pending.get(i)));
            if (outcome.equals(Outcomes.OK)) {
                pending.remove(i);
            } else {
                assertThat(outcome)
                        .as("read of %s%d", prefix, pending.get(i))
                        .isNotIn(Outcomes.NOT_FOUND, Outcomes.WRONG_VALUE);
                reasons.add(outcome);
            }
        }
        return reasons;
    }
}
