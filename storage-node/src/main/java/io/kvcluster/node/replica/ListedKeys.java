package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.index.IndexRow;
import java.util.ArrayList;
import java.util.List;

/** A page of a partition's keys, or a refusal. */
public sealed interface ListedKeys {
    /** @param last whether this is the last page */
    record Page(List<Key> keys, boolean last) implements ListedKeys {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    record Refused(Refusal why) implements ListedKeys {}

    /** Truncates the page at the byte limit, but keeps at least one key. */
    static Page of(RecordStore.Scan.Page page) {
        List<Key> keys = new ArrayList<>(page.rows().size());
        long bytes = 0;
        for (IndexRow row : page.rows()) {
            bytes += row.key().bytes().length;
            if (bytes > Limits.KEYS_PER_PAGE_BYTES && !keys.isEmpty()) {
                return new Page(keys, false);
            }
            keys.add(row.key());
        }
        return new Page(keys, page.last());
    }
}
