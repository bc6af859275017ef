package example;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import java.nio.file.Path;

/**
 * Writes a key and reads it back.
 *
 * <pre>KV_SERVER=localhost:50051 java -cp 'target/classes:target/lib/*' example.Greeting</pre>
 */
public final class Greeting {
    private Greeting() {}

    public static void main(String[] args) {
        String server = System.getenv().getOrDefault("KV_SERVER", "localhost:50051");
        KvClientConfig config = KvClientConfig.of(Address.parse(server, KvClientConfig.DEFAULT_PORT));
        String credentials = System.getenv().getOrDefault("KV_CREDENTIALS", "");
        if (!credentials.isEmpty()) {
            config = config.withCredentials(Path.of(credentials));
        }
        ByteString key = ByteString.copyFromUtf8("greeting");
        ByteString value = ByteString.copyFromUtf8("hello from Java");
        RequestOptions quorum = RequestOptions.DEFAULT.at(Level.QUORUM);
        boolean done;
        // The client is thread-safe, so one instance per process is enough.
        try (KvClient client = KvClient.connect(config)) {
            done = switch (client.put(key, value, quorum)) {
                case WriteOutcome.Applied applied -> {
                    System.out.println("stored as version " + applied.version());
                    yield true;
                }
                case WriteOutcome.NotApplied refused -> {
                    System.out.println("write not applied: " + refused.message());
                    yield false;
                }
                case WriteOutcome.Unknown unknown -> {
                    System.out.println("write outcome unknown; read the key before retrying: " + unknown.message());
                    yield false;
                }
            };
            switch (client.get(key, quorum)) {
                case GetOutcome.Found found -> System.out.println(found.value().toStringUtf8());
                case GetOutcome.NotFound unused -> System.out.println("key not found");
                case GetOutcome.Failed failed -> System.out.println("read failed: " + failed.message());
            }
        }
        System.exit(done ? 0 : 1);
    }
}
