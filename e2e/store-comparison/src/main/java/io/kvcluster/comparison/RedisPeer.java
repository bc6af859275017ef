package io.kvcluster.comparison;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;

/** Accesses Redis. Each write waits for the acknowledgement of one replica. As in YCSB, a sorted set orders the keys for scans. */
final class RedisPeer implements Peer {
    private static final int WAIT_MILLIS = 10_000;

    /** A pipelined load of large values exceeds the default of 2 s. */
    private static final int TIMEOUT_MILLIS = 60_000;

    private static final String INDEX = "index";

    private final HostAndPort master;
    private final List<Jedis> open = new CopyOnWriteArrayList<>();

    RedisPeer(String master) {
        this.master = HostAndPort.from(master);
    }

    @Override
    public Caller caller(Workload workload) {
        Jedis connection = new Jedis(master.getHost(), master.getPort(), TIMEOUT_MILLIS);
        open.add(connection);
        SetParams expiry = workload.ttl().isZero()
                ? new SetParams()
                : new SetParams().ex(workload.ttl().toSeconds());
        return new Caller() {
            @Override
            public void put(String key, byte[] value) {
                load(List.of(key), value);
            }

            @Override
            public void load(List<String> keys, byte[] value) {
                Pipeline both = connection.pipelined();
                keys.forEach(key -> both.set(key.getBytes(StandardCharsets.UTF_8), value, expiry));
                if (workload.first() == Workload.Operation.SCAN) {
                    keys.forEach(key -> both.zadd(INDEX, 0, key));
                }
                Response<Long> replicas = both.waitReplicas(1, WAIT_MILLIS);
                both.sync();
                if (replicas.get() < 1) {
                    throw new IllegalStateException(
                            "no Redis replica acknowledged the write within " + WAIT_MILLIS + " ms");
                }
            }

            @Override
            public boolean get(String key) {
                return connection.get(key.getBytes(StandardCharsets.UTF_8)) != null;
            }

            @Override
            public void scan(String prefix, String after, int count) {
                byte[][] keys = connection.zrangeByLex(INDEX, "(" + after, "+", 0, count).stream()
                        .map(key -> key.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new);
                if (keys.length > 0) {
                    connection.mget(keys);
                }
            }
        };
    }

    @Override
    public void close() {
        open.forEach(Jedis::close);
    }
}
