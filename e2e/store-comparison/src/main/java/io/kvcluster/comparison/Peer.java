package io.kvcluster.comparison;

import java.util.List;
import java.util.Map;

/**
 * A client of a store under test. Each {@link Caller} is used by one thread at a time, and its calls block until the
 * store responds.
 */
interface Peer extends AutoCloseable {
    Caller caller(Workload workload);

    @Override
    void close();

    interface Caller {
        void put(String key, byte[] value) throws Exception;

        /** Writes keys of the initial load. */
        default void load(List<String> keys, byte[] value) throws Exception {
            for (String key : keys) {
                put(key, value);
            }
        }

        /** @return whether there is a value */
        boolean get(String key) throws Exception;

        /** Writes the keys atomically. */
        default void putAll(List<String> keys, byte[] value) throws Exception {
            throw new UnsupportedOperationException("this client has no transactions");
        }

        /** Adds the amounts to the counters atomically. */
        default void add(Map<String, Long> amounts) throws Exception {
            throw new UnsupportedOperationException("this client has no transactions");
        }

        /** Reads up to {@code count} keys of the prefix that follow {@code after}, with their values. */
        default void scan(String prefix, String after, int count) throws Exception {
            throw new UnsupportedOperationException("this client has no scans");
        }
    }

    /**
     * @param name a STORE of bench/peers
     * @param addresses comma-separated node addresses
     */
    static Peer of(String name, String addresses) {
        String[] nodes = addresses.split(",");
        return switch (name.split(":")[0]) {
            case "kvcluster", "other" -> new KvclusterPeer(name.split(":")[1], nodes);
            case "grpc" -> new GrpcPeer(name.split(":")[1], nodes);
            case "http" -> new HttpPeer(name.split(":")[1], nodes);
            case "etcd" -> new EtcdPeer(nodes);
            case "resp" -> new RespPeer(name.split(":")[1], nodes, false);
            case "redis" ->
                name.contains(":") ? new RespPeer(name.split(":")[1], nodes, true) : new RedisPeer(nodes[0]);
            default -> throw new IllegalArgumentException("unknown store " + name);
        };
    }
}
