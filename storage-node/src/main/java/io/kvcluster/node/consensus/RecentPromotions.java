package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.raft.Term;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the latest promotions of one loop's leaders found. A quorum write that raced with a promotion needs this to
 * determine its outcome (ADR 27). Confined to its loop.
 */
final class RecentPromotions {
    /** A racing write asks within a few round trips, unless a fault delays it. */
    private static final long RETENTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The heap of an entry without the bytes of its key. */
    private static final int ENTRY_BYTES = 160;

    private record Entry(Term term, Outcome.Promotion promotion, long untilNanos) {}

    private final SequencedMap<Key, Entry> entries = new LinkedHashMap<>();
    private final long limitBytes;
    private final MemoryAccount account;
    private final Clock clock;
    private long usedBytes;

    RecentPromotions(long limitBytes, MemoryAccount account, Clock clock) {
        this.limitBytes = limitBytes;
        this.account = account;
        this.clock = clock;
    }

    /** Call once the key's first entry is committed. */
    void add(Key key, Term term, Outcome.Promotion promotion) {
        remove(key);
        entries.put(key, new Entry(term, promotion, clock.nanos() + RETENTION_NANOS));
        charge(bytes(key));
        evict();
    }

    /** <b>Must</b>: only for the promotion's term. Another leader may have released the key and promoted it again. */
    Outcome.@Nullable Promotion find(Key key, Term term) {
        Entry entry = entries.get(key);
        return entry != null && entry.term().equals(term) ? entry.promotion() : null;
    }

    void remove(Key key) {
        if (entries.remove(key) != null) {
            charge(-bytes(key));
        }
    }

    /** Removes the entries that have expired, and the oldest ones beyond the limit. */
    void evict() {
        while (!entries.isEmpty()
                && (usedBytes > limitBytes
                        || clock.nanos() - entries.firstEntry().getValue().untilNanos() >= 0)) {
            remove(entries.firstEntry().getKey());
        }
    }

    private void charge(long bytes) {
        usedBytes += bytes;
        account.charge(bytes);
    }

    private static long bytes(Key key) {
        return ENTRY_BYTES + key.bytes().length;
    }
}
