package io.kvcluster.comparison;

/** A store under load. One caller at a time uses a {@link Caller}; calls block until the store has answered. */
interface Peer extends AutoCloseable {
    Caller caller();

    @Override
    void close();

    interface Caller {
        void put(String key, byte[] value) throws Exception;

        /** @return whether there is a value */
        boolean get(String key) throws Exception;
    }

    /** @param name of the store and, after a colon, how it is used. @param addresses of its nodes, with commas */
    static Peer of(String name, String addresses) {
        String[] nodes = addresses.split(",");
        return switch (name.split(":")[0]) {
            case "kvcluster" -> new KvclusterPeer(name.split(":")[1], nodes);
            case "etcd" -> new EtcdPeer(nodes);
            case "redis" -> new RedisPeer(nodes[0]);
            default -> throw new IllegalArgumentException(name + ": must be kvcluster:LEVEL, etcd or redis");
        };
    }
}
