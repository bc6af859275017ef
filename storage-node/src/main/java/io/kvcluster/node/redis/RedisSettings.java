package io.kvcluster.node.redis;

/**
 * The fields of {@code spec.resp}.
 *
 * @param strictOrder all commands of a connection take effect in order, and not only those that share a key
 */
public record RedisSettings(
        boolean strictOrder, boolean allowFlushAll, boolean splitLargeTransactions, boolean scripts) {}
