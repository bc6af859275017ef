package io.kvcluster.comparison;

import com.google.common.collect.Maps;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Accesses the Redis port or Redis with Lettuce, which can share one connection among all callers. */
final class RespPeer implements Peer {
    private static final int PORT = 6379;
    private static final int WAIT_MILLIS = 10_000;
    private static final String RATE_LIMIT =
            "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 86400) end return n";

    private final RedisClient client = RedisClient.create();
    private final String[] nodes;
    private final boolean shared;
    private final boolean waits;
    private @Nullable RedisAsyncCommands<String, byte[]> latest;
    private int connections;

    /**
     * @param mode {@code pool} for one connection per caller, or {@code shared}
     * @param waits each write waits for the acknowledgement of one Redis replica
     */
    RespPeer(String mode, String[] nodes, boolean waits) {
        this.nodes = nodes;
        this.shared = mode.equals("shared");
        this.waits = waits;
    }

    @Override
    public Caller caller(Workload workload) {
        if (latest == null || !shared) {
            String host = nodes[connections++ % nodes.length].split(":")[0];
            latest = client.connect(
                            RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE), RedisURI.create(host, PORT))
                    .async();
        }
        RedisAsyncCommands<String, byte[]> redis = latest;
        String script = workload.name().equals("limiter")
                ? redis.scriptLoad(RATE_LIMIT).toCompletableFuture().join()
                : "";
        return new Caller() {
            @Override
            public void put(String key, byte[] value) throws Exception {
                acknowledge(redis.set(key, value));
            }

            @Override
            public void putAll(List<String> keys, byte[] value) throws Exception {
                acknowledge(redis.mset(Maps.toMap(keys, _ -> value)));
            }

            @Override
            public boolean get(String key) throws Exception {
                return redis.get(key).get() != null;
            }

            @Override
            public void add(Map<String, Long> amounts) throws Exception {
                for (String key : amounts.keySet()) {
                    acknowledge(
                            script.isEmpty() ? redis.incr(key) : redis.evalsha(script, ScriptOutputType.INTEGER, key));
                }
            }

            private void acknowledge(RedisFuture<?> write) throws Exception {
                if (waits && redis.waitForReplication(1, WAIT_MILLIS).get() < 1) {
                    throw new IllegalStateException(
                            "no Redis replica acknowledged the write within " + WAIT_MILLIS + " ms");
                }
                write.get();
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
