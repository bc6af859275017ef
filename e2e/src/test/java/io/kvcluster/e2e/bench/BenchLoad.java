package io.kvcluster.e2e.bench;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bench.Load;
import io.kvcluster.client.bench.Pace;
import io.kvcluster.e2e.backup.Documents;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Reads and writes uniformly chosen keys. It closes its client. */
public record BenchLoad(
        KvClient client, Level level, Pace pace, Function<RandomGenerator, String> keys, List<ByteString> values)
        implements AutoCloseable {
    public static final ByteString SMALL_VALUE = ByteString.copyFromUtf8("v".repeat(100));
    public static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));

    /** A closed loop of 50 operations on {@link Documents}. */
    public static BenchLoad full(KvClient client, Level level, int keys) {
        List<ByteString> values = LongStream.range(0, 20_000)
                .mapToObj(index -> ByteString.copyFromUtf8(Documents.of(index)))
                .toList();
        return new BenchLoad(client, level, new Pace.Closed(50), random -> Documents.key(random.nextInt(keys)), values);
    }

    /** An open loop at quorum, on 50,000 small values. */
    public static BenchLoad fixed(Cluster cluster, int rate) {
        return new BenchLoad(
                cluster.connect(),
                Level.QUORUM,
                new Pace.Open(rate),
                random -> "load/" + random.nextInt(50_000),
                List.of(SMALL_VALUE));
    }

    /** Fails if an operation does. */
    public Load.Completed run(Duration duration, int readPercent) {
        RequestOptions options = QUORUM.at(level);
        return Load.run(pace, duration, (random, _) -> {
            ByteString key = ByteString.copyFromUtf8(keys.apply(random));
            CompletableFuture<? extends Outcome> operation = random.nextInt(100) < readPercent
                    ? client.getAsync(key, options)
                    : client.putAsync(key, values.get(random.nextInt(values.size())), options);
            return operation.thenAccept(outcome -> {
                if (outcome instanceof GetOutcome.Failed
                        || outcome instanceof WriteOutcome.NotApplied
                        || outcome instanceof WriteOutcome.Unknown) {
                    throw new AssertionError("an operation failed: " + outcome);
                }
            });
        });
    }

    @Override
    public void close() {
        client.close();
    }
}
