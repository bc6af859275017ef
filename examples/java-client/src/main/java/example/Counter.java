package example;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.Condition;
import io.kvcluster.client.ConditionalOutcome;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import java.nio.file.Path;

/**
 * Increments a counter that other clients also update. No increment is lost, because each write is conditional on the
 * version that was read (compare-and-set).
 * <pre>KV_SERVER=localhost:50051 java -cp 'target/classes:target/lib/*' example.Counter</pre>
 */
public final class Counter {
    private static final RequestOptions STRONG = RequestOptions.DEFAULT.at(Level.STRONG);

    private Counter() {}

    public static void main(String[] args) {
        String server = System.getenv().getOrDefault("KV_SERVER", "localhost:50051");
        KvClientConfig config = KvClientConfig.of(Address.parse(server, KvClientConfig.DEFAULT_PORT));
        String credentials = System.getenv().getOrDefault("KV_CREDENTIALS", "");
        if (!credentials.isEmpty()) {
            config = config.withCredentials(Path.of(credentials));
        }
        try (KvClient client = KvClient.connect(config)) {
            System.out.println("visits: " + increment(client, ByteString.copyFromUtf8("visits")));
        }
    }

    /** @throws IllegalStateException if the increment failed or its outcome is unknown */
    static long increment(KvClient client, ByteString key) {
        while (true) {
            long next;
            Condition unchanged;
            switch (client.get(key, STRONG)) {
                case GetOutcome.Found found -> {
                    next = Long.parseLong(found.value().toStringUtf8()) + 1;
                    unchanged = new Condition.Version(found.version());
                }
                case GetOutcome.NotFound unused -> {
                    next = 1;
                    unchanged = new Condition.Absent();
                }
                case GetOutcome.Failed failed -> throw new IllegalStateException(failed.message());
            }
            switch (client.putIf(unchanged, key, ByteString.copyFromUtf8(Long.toString(next)), STRONG)) {
                case ConditionalOutcome.Ended(WriteOutcome.Applied unused) -> {
                    return next;
                }
                case ConditionalOutcome.Ended(WriteOutcome outcome) -> throw new IllegalStateException(outcome.toString());
                case ConditionalOutcome.Mismatch unused -> {} // Another client wrote first; retry.
            }
        }
    }
}
