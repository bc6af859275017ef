package io.kvcluster.e2e.backup;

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
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A closed loop of reads and writes of {@link Documents}. */
public final class FullLoad implements AutoCloseable {

    private static final int IN_FLIGHT = 50;

    private static final List<ByteString> VALUES = LongStream.range(0, 20_000)
            .mapToObj(index -> ByteString.copyFromUtf8(Documents.of(index)))
            .toList();

    private final KvClient client;
    private final RequestOptions options;
    private final int keys;
    private final Random random = new Random(1);

    /** Uses 100,000 keys at quorum. */
    FullLoad(Cluster cluster) {
        this(cluster.connect(), Level.QUORUM, 100_000);
    }

    /** @param client is closed with the load */
    public FullLoad(KvClient client, Level level, int keys) {
        this.client = client;
        this.options = RequestOptions.DEFAULT.at(level).within(Duration.ofSeconds(30));
        this.keys = keys;
    }

    /** Returns the operations per second, and fails if an operation does. */
    public double run(Duration duration, int readPercent) {
        Semaphore permits = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Outcome> failure = new AtomicReference<>();
        long start = System.nanoTime();
        long operations = 0;
        for (; System.nanoTime() - start < duration.toNanos(); operations++) {
            permits.acquireUninterruptibly();
            ByteString key = ByteString.copyFromUtf8(Documents.key(random.nextInt(keys)));
            CompletableFuture<? extends Outcome> operation = random.nextInt(100) < readPercent
                    ? client.getAsync(key, options)
                    : client.putAsync(key, VALUES.get(random.nextInt(VALUES.size())), options);
            var _ = operation.thenAccept(outcome -> {
                if (outcome instanceof GetOutcome.Failed
                        || outcome instanceof WriteOutcome.NotApplied
                        || outcome instanceof WriteOutcome.Unknown) {
                    failure.set(outcome);
                }
                permits.release();
            });
        }
        permits.acquireUninterruptibly(IN_FLIGHT);
        assertThat(failure.get()).as("a failed operation").isNull();
        return operations * 1e9 / (System.nanoTime() - start);
    }

    @Override
    public void close() {
        client.close();
    }
}
