package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The keys that a connection watches. A key with a value must keep its version, and an absent one must get no tombstone.
 *
 * <p><b>Must</b>: an absent key is read again before a tombstone could be collected, or else it counts as changed.
 */
final class WatchedKeys {
    /** Repair keeps a tombstone for more than the longest request deadline, which also leaves time for EXEC. */
    private static final long TRUSTED_NANOS =
            TimeUnit.MILLISECONDS.toNanos(Limits.MAX_DEADLINE_MILLIS - 2 * Limits.DEFAULT_DEADLINE_MILLIS);

    private static final long RENEWAL_NANOS = TRUSTED_NANOS / 2;

    /**
     * @param version 0 if the key is absent
     * @param hlc its latest write or delete
     * @param nanos when the read started
     */
    private record Seen(long version, long hlc, long nanos) {}

    private final ClusterState cluster;
    private final Map<Key, Seen> keys = new LinkedHashMap<>();
    private long nextRenewalNanos;

    WatchedKeys(ClusterState cluster, long nowNanos) {
        this.cluster = cluster;
        this.nextRenewalNanos = nowNanos + RENEWAL_NANOS;
    }

    /** Returns the keys that are not watched yet. */
    List<Key> unwatched(List<Key> wanted) {
        List<Key> added =
                wanted.stream().distinct().filter(key -> !keys.containsKey(key)).toList();
        if (keys.size() + added.size() > Limits.TXN_KEYS) {
            throw ReplyException.limit(
                    "the connection would watch " + (keys.size() + added.size()) + " keys", Limits.TXN_KEYS);
        }
        return added;
    }

    void add(Key key, Outcome.Read read, long startNanos) {
        keys.put(key, seen(read, startNanos));
    }

    private Seen seen(Outcome.Read read, long startNanos) {
        long version = ResponseCodec.newestLiveVersion(read)
                .map(Outcome.Version::version)
                .orElse(0L);
        return new Seen(version, cluster.latestHlc(read), startNanos);
    }

    /** Returns the keys to pass to {@link #renew} now. */
    List<Key> dueForRenewal(long nowNanos) {
        if (nowNanos - nextRenewalNanos < 0) {
            return List.of();
        }
        nextRenewalNanos = nowNanos + RENEWAL_NANOS / 2;
        return keys.entrySet().stream()
                .filter(each -> each.getValue().version() == 0 && isTrusted(each.getValue(), nowNanos))
                .map(Map.Entry::getKey)
                .toList();
    }

    void renew(Key key, Outcome.Read read, long startNanos) {
        Seen now = seen(read, startNanos);
        keys.computeIfPresent(
                key,
                (_, before) -> now.version() == 0 && now.hlc() <= before.hlc()
                        ? new Seen(0, before.hlc(), startNanos)
                        : before);
    }

    private static boolean isTrusted(Seen seen, long nowNanos) {
        return seen.version() != 0 || nowNanos - seen.nanos() < TRUSTED_NANOS;
    }

    /** Whether the {@link #conditions} would notice every change. */
    boolean areTrusted(long nowNanos) {
        return keys.values().stream().allMatch(seen -> isTrusted(seen, nowNanos));
    }

    List<Transaction.Condition> conditions() {
        List<Transaction.Condition> conditions = new ArrayList<>();
        keys.forEach((key, seen) -> conditions.add(new Transaction.IfVersion(key, seen.version())));
        keys.forEach((key, seen) -> {
            if (seen.version() == 0) {
                conditions.add(new Transaction.IfUnchanged(key, seen.hlc()));
            }
        });
        return conditions;
    }

    void clear() {
        keys.clear();
    }
}
