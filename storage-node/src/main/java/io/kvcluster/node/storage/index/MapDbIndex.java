package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.log.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.mapdb.StoreDirect;
import org.mapdb.volume.MappedFileVol;
import org.mapdb.volume.Volume;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index in one memory-mapped MapDB file, with one tree per partition.
 *
 * <p>Transactions are disabled: MapDB does not replay its own log on open, and the file is trusted only after a
 * graceful shutdown anyway. MapDB extends its file by zero-filling and syncing on the calling thread. To keep that off
 * the event loop, this class creates the volume itself and extends it in advance on a background thread.
 */
final class MapDbIndex implements Index {
    private static final Logger log = LoggerFactory.getLogger(MapDbIndex.class);
    private static final int SLICE_SHIFT = 22;
    /** Slices preallocated across all core loops. The store reserves twice this space for their next growth. */
    private static final int SLICES_AHEAD = 8;

    private final long aheadBytes;
    private final Volume volume;
    private final DB db;
    private final StoreDirect store;
    private final Map<Integer, BTreeMap<byte[], byte[]>> partitions = new HashMap<>();
    private final AtomicBoolean growing = new AtomicBoolean();

    private MapDbIndex(String path, boolean exists, long aheadBytes) {
        this.aheadBytes = aheadBytes;
        volume = MappedFileVol.FACTORY.makeVolume(path, false, 0, SLICE_SHIFT, 0, false);
        try {
            db = DBMaker.volumeDB(volume, exists).concurrencyDisable().make();
        } catch (RuntimeException | Error unusable) {
            volume.close();
            throw unusable;
        }
        store = (StoreDirect) db.getStore();
    }

    /** Returns the bytes that one core loop's index preallocates. */
    private static long aheadBytes(int loops) {
        return (long) Math.max(1, SLICES_AHEAD / loops) << SLICE_SHIFT;
    }

    /** Returns the disk space that the next growth of all indexes may need. */
    static long growthBytes(int loops) {
        return 2 * aheadBytes(loops) * loops;
    }

    private DB.TreeMapMaker<byte[], byte[]> maker(int partition) {
        return db.treeMap("p" + partition, Serializer.BYTE_ARRAY, Serializer.BYTE_ARRAY);
    }

    private BTreeMap<byte[], byte[]> of(int partition) {
        return partitions.computeIfAbsent(partition, absent -> maker(partition).create());
    }

    @Override
    public @Nullable IndexEntry get(int partition, Key key) {
        return guarded(() -> entry(of(partition).get(key.bytes())));
    }

    @Override
    public @Nullable Location put(int partition, Key key, IndexEntry entry) {
        return guarded(() -> IndexEntry.locationOf(entry(of(partition).put(key.bytes(), entry.encode()))));
    }

    /**
     * Converts the errors that a damaged file can cause (a failed assertion, endless recursion or a fault in mapped
     * memory) to an exception.
     */
    private static <T extends @Nullable Object> T guarded(Supplier<T> access) {
        try {
            return access.get();
        } catch (AssertionError | StackOverflowError | InternalError broken) {
            throw new IllegalStateException("the index file is damaged or the disk is full", broken);
        }
    }

    private static void guardedRun(Runnable access) {
        guarded(() -> {
            access.run();
            return true;
        });
    }

    private static @Nullable IndexEntry entry(byte @Nullable [] value) {
        return value == null ? null : IndexEntry.decode(value);
    }

    @Override
    public List<IndexRow> page(int partition, Optional<Key> after, int limit) {
        return guarded(() -> readPage(partition, after, limit));
    }

    private List<IndexRow> readPage(int partition, Optional<Key> after, int limit) {
        byte[] low = after.map(Key::bytes).orElse(null);
        Iterator<Map.Entry<byte[], byte[]>> rest = of(partition).entryIterator(low, false, null, false);
        List<IndexRow> rows = new ArrayList<>();
        while (rows.size() < limit && rest.hasNext()) {
            Map.Entry<byte[], byte[]> each = rest.next();
            IndexEntry entry = IndexEntry.decode(each.getValue());
            rows.add(new IndexRow(Key.of(each.getKey()), entry.meta(), entry.at(), entry.lsn()));
        }
        return rows;
    }

    @Override
    public void remove(int partition, Key key) {
        guarded(() -> of(partition).remove(key.bytes()));
    }

    @Override
    public Load load(int partition) {
        DB.TreeMapSink<byte[], byte[]> sink = guarded(() -> maker(partition).createFromSink());
        return new Load() {
            @Override
            public void put(Key key, IndexEntry entry) {
                guardedRun(() -> sink.put(key.bytes(), entry.encode()));
            }

            @Override
            public void finish() {
                partitions.put(partition, guarded(sink::create));
            }
        };
    }

    @Override
    public void preallocate(Executor background) {
        long wanted = guarded(store::getTotalSize) + aheadBytes;
        if (volume.length() < wanted && growing.compareAndSet(false, true)) {
            background.execute(() -> {
                try {
                    volume.ensureAvailable(wanted + aheadBytes);
                } catch (RuntimeException missed) {
                    // The index was closed or the disk is full. The loop handles a full disk when it has to grow the
                    // file itself.
                    log.debug("Failed to preallocate space for the index file: {}", missed.toString());
                } finally {
                    growing.set(false);
                }
            });
        }
    }

    @Override
    public void close() {
        try {
            guardedRun(() -> {
                db.commit();
                db.close();
            });
        } catch (RuntimeException broken) {
            volume.close();
            throw broken;
        }
    }

    @Override
    public void abandon() {
        volume.close();
    }

    static final class Factory implements IndexFactory {
        private final FileDisk disk;
        private final CachedIndex.Bounds onHeap;
        private final long aheadBytes;

        Factory(FileDisk disk, CachedIndex.Bounds onHeap, int loops) {
            this.disk = disk;
            this.onHeap = onHeap;
            this.aheadBytes = aheadBytes(loops);
        }

        @Override
        public boolean isPersistent() {
            return true;
        }

        @Override
        public Index create(String file) {
            return new CachedIndex(
                    guarded(() -> new MapDbIndex(disk.path(file).toString(), false, aheadBytes)), onHeap);
        }

        @Override
        public Index open(String file, Set<Integer> partitions) {
            MapDbIndex index = guarded(() -> new MapDbIndex(disk.path(file).toString(), true, aheadBytes));
            for (int partition : partitions) {
                index.partitions.put(
                        partition, guarded(() -> index.maker(partition).open()));
            }
            return new CachedIndex(index, onHeap);
        }
    }
}
