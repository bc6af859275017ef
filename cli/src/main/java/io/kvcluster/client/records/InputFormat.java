package io.kvcluster.client.records;

import java.util.Locale;

/** The format of an input file. */
public enum InputFormat {
    /** Detected from the content. */
    AUTO,
    /** Objects with the fields of {@code kv export}: one per line, in an array, or concatenated. */
    JSON,
    CSV,
    /** The output of {@code consul kv export} or of Consul's HTTP API. */
    CONSUL,
    /** {@code etcdctl get --prefix -w json}, or its {@code kvs} alone. */
    ETCD,
    /** {@code redis-dump}. */
    REDIS,
    DEBIAN_PACKAGES;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
