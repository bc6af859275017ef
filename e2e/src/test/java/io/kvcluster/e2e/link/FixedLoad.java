package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An open loop of quorum operations at a fixed rate, with values of 100 bytes. */
final class FixedLoad implements AutoCloseable {
    static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(100));
    static final RequestOptions QUORUM = RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));
    private static final int KEYS = 50_000;
    /** Reached only if the cluster cannot keep up, which lowers the returned rate. */
    private static final int MAX_IN_FLIGHT = 500;

    private final KvClient client;
    private final int rate;
    private final Random random = new Random(1);

    record Completed(long operations, double perSecond) {}

    FixedLoad(Cluster cluster, int rate) {
        this.client = cluster.connect();
        this.rate = rate;
    }

    /** Fails if an operation does. */
    Completed run(Duration duration, int readPercent) {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        AtomicReference<@Nullable Outcome> failure = new AtomicReference<>();
        long start = System.nanoTime();
        long operations = 0;
        for (; System.nanoTime() - start < duration.toNanos(); operations++) {
            Pace.until(start + operations * 1_000_000_000L / rate);
            permits.acquireUninterruptibly();
            ByteString key = ByteString.copyFromUtf8("load/" + random.nextInt(KEYS));
            CompletableFuture<? extends Outcome> operation = random.nextInt(100) < readPercent
                    ? client.getAsync(key, QUORUM)
                    : client.putAsync(key, VALUE, QUORUM);
            var _ = operation.thenAccept(outcome -> {
                if (outcome instanceof GetOutcome.Failed
                        || outcome instanceof WriteOutcome.NotApplied
                        || outcome instanceof WriteOutcome.Unknown) {
                    failure.set(outcome);
                }
                permits.release();
            });
        }
        permits.acquireUninterruptibly(MAX_IN_FLIGHT);
        assertThat(failure.get()).as("a failed operation").isNull();
        return new Completed(operations, operations * 1e9 / (System.nanoTime() - start));
    }

    @Override
    public void close() {
        client.close();
    }
}
