package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Writes keys at quorum and remembers the state that a watcher's cache must reach. */
public final class WatchedKeys {
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));

    private final KvClient client;
    private final String prefix;
    private final Map<String, Versioned> entries = new HashMap<>();

    /** The prefix gets a unique suffix, because a shared cluster can outlive a run. */
    public WatchedKeys(KvClient client, String name) {
        this.client = client;
        this.prefix = name + "-" + Long.toHexString(System.nanoTime()) + "/";
    }

    public String prefix() {
        return prefix;
    }

    public Map<String, Versioned> entries() {
        return Map.copyOf(entries);
    }

    /** Returns the event that the write must cause. */
    public Received put(String name, String value) {
        String key = prefix + name;
        long version = version(client.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), QUORUM));
        entries.put(key, new Versioned(value, version));
        return new Received.Put(key, value, version);
    }

    /** Returns the event that the expiry must cause. */
    public Received putExpiring(String name, Duration ttl) {
        String key = prefix + name;
        entries.remove(key);
        return new Received.Delete(
                key,
                version(client.put(
                        ByteString.copyFromUtf8(key), ByteString.copyFromUtf8("expiring"), QUORUM.lasting(ttl))));
    }

    /** Returns the event that the delete must cause. */
    public Received delete(String name) {
        String key = prefix + name;
        entries.remove(key);
        return new Received.Delete(key, version(client.delete(ByteString.copyFromUtf8(key), QUORUM)));
    }

    /** Reads are retried, so they let the client find a failed node before a write gets an unknown outcome there. */
    void read(String... names) {
        for (String name : names) {
            assertThat(client.get(ByteString.copyFromUtf8(prefix + name), QUORUM))
                    .isNotInstanceOf(GetOutcome.Failed.class);
        }
    }

    private static long version(WriteOutcome outcome) {
        assertThat(outcome).isInstanceOf(WriteOutcome.Applied.class);
        return ((WriteOutcome.Applied) outcome).version();
    }
}
