package io.kvcluster.node.history;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A small file without which the node still serves, so a failure to read or write it is not fatal. Thread-safe. */
public final class EvidenceFile<T extends Record> {
    private static final Logger LOG = LoggerFactory.getLogger(EvidenceFile.class);

    private final Disk disk;
    private final Loop blockingLoop;
    private final String name;
    private final Class<T> type;
    private final AtomicBoolean saving = new AtomicBoolean();
    private volatile boolean saved;

    public EvidenceFile(Disk disk, Loop blockingLoop, String name, Class<T> type) {
        this.disk = disk;
        this.blockingLoop = blockingLoop;
        this.name = name;
        this.type = type;
    }

    /** Blocks. */
    public Optional<T> read() {
        try {
            return SmallFile.read(disk, name, type);
        } catch (IOException | StoreException unreadable) {
            LOG.warn(
                    "Ignoring the file {}, so an earlier rollback or promotion may go unnoticed: {}",
                    name,
                    unreadable.getMessage());
            return Optional.empty();
        }
    }

    /** Writes the file in the background, unless that is in progress. A failed write is not repeated. */
    public void save(Supplier<T> contents) {
        if (saving.compareAndSet(false, true)) {
            blockingLoop.post(() -> {
                try {
                    SmallFile.write(disk, name, contents.get());
                    saved = true;
                } catch (IOException failed) {
                    LOG.debug("Failed to save the file {}", name, failed);
                } finally {
                    saving.set(false);
                }
            });
        }
    }

    /** Whether this process has written the file. */
    boolean isSaved() {
        return saved;
    }
}
