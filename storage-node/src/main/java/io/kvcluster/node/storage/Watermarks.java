package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Persists one monotonic number per partition. There are two instances: the repair watermark ({@link #NAME}), and the
 * move for which copying to this store started ({@link #COPIES}). Owned by the log loop; any thread may read.
 *
 * <p>The numbers have their own file because they are small, must not be lost with the log tail, and would otherwise
 * have to be relocated by compaction. A number becomes visible only once it is durable, so that no data is dropped on
 * the basis of a value that a power loss reverts.
 */
final class Watermarks {
    static final String NAME = "repaired";
    static final String COPIES = "copies";

    private final AtomicLongArray durable;
    private final Map<Integer, Long> pending = new TreeMap<>();
    private final PersistentFile<Saved> file;

    /** @param upTo the value by partition */
    record Saved(Map<Integer, Long> upTo) {
        Saved {
            upTo = Map.copyOf(upTo);
        }
    }

    /** @param worker performs the blocking file writes */
    Watermarks(String name, Disk disk, int partitions, Saved saved, Loop loop, Worker worker) {
        this.file = new PersistentFile<>(name, disk, loop, worker, this::contents, this::onSaved);
        this.durable = new AtomicLongArray(partitions);
        saved.upTo.forEach(durable::set);
    }

    /**
     * @throws StoreException if the file is damaged; a store that lost its watermarks could resurrect deleted values
     */
    static Saved read(Disk disk, String name) throws IOException, StoreException {
        return SmallFile.read(disk, name, Saved.class).orElse(new Saved(Map.of()));
    }

    /** Returns the durable value. Thread-safe. */
    long upTo(int partition) {
        return durable.get(partition);
    }

    /** Raises the value and runs {@code then} once it is durable. Both run on the log loop. */
    void raise(int partition, long hlc, Runnable then) {
        if (hlc <= durable.get(partition)) {
            then.run();
            return;
        }
        pending.merge(partition, hlc, Math::max);
        file.save(then);
    }

    private Saved contents() {
        Map<Integer, Long> all = new TreeMap<>(pending);
        for (int partition = 0; partition < durable.length(); partition++) {
            if (durable.get(partition) > 0) {
                all.merge(partition, durable.get(partition), Math::max);
            }
        }
        return new Saved(all);
    }

    private void onSaved(Saved now) {
        now.upTo.forEach(durable::set);
        pending.entrySet().removeIf(each -> each.getValue() <= durable.get(each.getKey()));
    }
}
