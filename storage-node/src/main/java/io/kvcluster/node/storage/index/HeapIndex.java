package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An in-memory index with one sorted map per partition. */
final class HeapIndex implements Index {
    private final Map<Integer, TreeMap<Key, IndexEntry>> partitions = new HashMap<>();

    private TreeMap<Key, IndexEntry> of(int partition) {
        return partitions.computeIfAbsent(partition, absent -> new TreeMap<>());
    }

    @Override
    public @Nullable IndexEntry get(int partition, Key key) {
        return of(partition).get(key);
    }

    @Override
    public @Nullable Location put(int partition, Key key, IndexEntry entry) {
        return IndexEntry.locationOf(of(partition).put(key, entry));
    }

    @Override
    public List<IndexRow> page(int partition, Optional<Key> after, int limit) {
        NavigableMap<Key, IndexEntry> rest = after.<NavigableMap<Key, IndexEntry>>map(
                        key -> of(partition).tailMap(key, false))
                .orElse(of(partition));
        List<IndexRow> rows = new ArrayList<>();
        for (Map.Entry<Key, IndexEntry> each : rest.entrySet()) {
            if (rows.size() == limit) {
                break;
            }
            IndexEntry entry = each.getValue();
            rows.add(new IndexRow(each.getKey(), entry.meta(), entry.at(), entry.lsn()));
        }
        return rows;
    }

    @Override
    public void remove(int partition, Key key) {
        of(partition).remove(key);
    }

    @Override
    public Load load(int partition) {
        TreeMap<Key, IndexEntry> loading = of(partition);
        return new Load() {
            @Override
            public void put(Key key, IndexEntry entry) {
                loading.put(key, entry);
            }

            @Override
            public void finish() {}
        };
    }

    @Override
    public void preallocate(Executor background) {}

    @Override
    public void close() {}

    @Override
    public void abandon() {}

    static final class Factory implements IndexFactory {
        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public Index create(String file) {
            return new HeapIndex();
        }

        @Override
        public Index open(String file, Set<Integer> partitions) {
            throw new IllegalStateException("a heap index is not persistent and cannot be reopened");
        }
    }
}
