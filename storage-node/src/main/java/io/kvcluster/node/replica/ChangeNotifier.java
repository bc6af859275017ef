package io.kvcluster.node.replica;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of one partition's replica are visible to clients, and passes them to the change feed's journal.
 * Confined to the partition's loop.
 */
final class ChangeNotifier {
    private FeedReplica.@Nullable Listener listener;

    void attach(FeedReplica.@Nullable Listener journal) {
        listener = journal;
    }

    boolean isAttached() {
        return listener != null;
    }

    /**
     * A record became durable, or its Raft entry was applied.
     *
     * <p>Fences, emptying and the release of a tombstone are omitted. They change nothing that a client sees, and reading such a key
     * could promote it again.
     *
     * @param before null if the key was absent
     * @param at null if the record is not stored yet
     */
    void replaced(Key key, @Nullable RecordMeta before, RecordMeta after, @Nullable Location at) {
        FeedReplica.Listener journal = journalFor(key);
        if (journal == null) {
            return;
        }
        List<SiblingMeta> previous = before == null ? List.of() : before.siblings();
        boolean staysDeleted =
                (after.ownership() == KeyOwnership.RELEASED || after.siblings().isEmpty()) && !hasValue(previous);
        boolean sameWrites = after.siblings().size() == previous.size();
        for (int i = 0; sameWrites && i < previous.size(); i++) {
            sameWrites = after.hasWrite(previous.get(i));
        }
        if (!staysDeleted && !sameWrites) {
            journal.changed(
                    key, after, at == null ? null : new FeedReplica.Place(at.segment(), at.offset(), at.length()));
        }
    }

    /** A Raft entry with a write was applied. */
    void committed(Key key, RecordMeta record) {
        FeedReplica.Listener journal = journalFor(key);
        if (journal != null) {
            journal.changed(key, record, null);
        }
    }

    /** A tombstone or an expired value was removed. The latter leaves no other trace of its expiry. */
    void collected(Key key, RecordMeta record) {
        FeedReplica.Listener journal = journalFor(key);
        if (journal != null && hasValue(record.siblings())) {
            journal.changed(key, null, null);
        }
    }

    private FeedReplica.@Nullable Listener journalFor(Key key) {
        return InternalKeys.includes(key) ? null : listener;
    }

    /** An emptied value counts, because a watch may not have reported its expiry yet. */
    private static boolean hasValue(List<SiblingMeta> siblings) {
        return siblings.stream().anyMatch(sibling -> !sibling.tombstone() || sibling.expiryMillis() != 0);
    }
}
