package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes the entries of an {@link ExportSource}, partition by partition, with keys in byte order. One thread runs it; any
 * thread may read its counters.
 */
public final class Exporter {
    private static final int ATTEMPTS = 3;

    /**
     * An attempt that has seen a change continues up to this many keys. Its reads repair stale replicas, which a watch
     * reports as changes, so the next attempt would otherwise fail at the next stale key.
     */
    private static final long MAX_KEYS_OF_FAILED_ATTEMPT = 100_000;

    private final ExportFile file;
    private final AtomicLong withSiblings = new AtomicLong();
    private final AtomicLong deletedOrExpired = new AtomicLong();
    private volatile double fraction;

    public Exporter(ExportFile file) {
        this.file = file;
    }

    /** Returns the share of the partitions that are exported. */
    public double fraction() {
        return fraction;
    }

    /** Returns the number of keys written, including those written before the export was resumed. */
    public long exported() {
        return file.progress().keys();
    }

    public long bytes() {
        return file.progress().bytes();
    }

    /** Keys that had several values, in this run. At level local, only the newest value is written. */
    public long withSiblings() {
        return withSiblings.get();
    }

    /** Returns the number of deleted or expired keys skipped in this run. */
    public long deletedOrExpired() {
        return deletedOrExpired.get();
    }

    /** The data that may be missing, including that of the export that this one resumes. */
    public ExportGaps gaps() {
        return file.progress().gaps();
    }

    /**
     * Exports the source without a check for changes. The result is a cut only if the source is one.
     *
     * @throws IOException naming the partition or key that could not be listed, read or written; the export can be resumed
     */
    public void copy(ExportSource source) throws IOException, InterruptedException {
        file.setWatchToken("");
        write(source, _ -> {});
        file.finish();
    }

    /**
     * Like {@link #copy}, but completes the export only if no selected key changed meanwhile.
     *
     * @param source reads the client's cluster at a linearizable level
     * @throws KeysChangedException if every attempt failed; the file is then empty, and can take another source
     */
    public void cut(ExportSource source, KvClient client, Duration timeout) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                attemptCut(source, client, timeout);
                file.finish();
                return;
            } catch (KeysChangedException e) {
                file.clear();
                withSiblings.set(0);
                deletedOrExpired.set(0);
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void attemptCut(ExportSource source, KvClient client, Duration timeout)
            throws IOException, InterruptedException {
        try (ExportWatch watch = new ExportWatch(client, file.selection(), timeout)) {
            file.setWatchToken(watch.start(file.watchToken()));
            write(source, _ -> {
                watch.poll();
                if (exported() >= MAX_KEYS_OF_FAILED_ATTEMPT) {
                    requireUnchanged(watch);
                }
            });
            watch.finish();
            requireUnchanged(watch);
        }
    }

    private static void requireUnchanged(ExportWatch watch) throws KeysChangedException {
        if (watch.sawChanges()) {
            throw new KeysChangedException(watch.describeChanges());
        }
    }

    private void write(ExportSource source, ExportSource.Sink written) throws IOException, InterruptedException {
        while (file.progress().partition() < source.partitions()) {
            int partition = file.progress().partition();
            fraction = partition / (double) source.partitions();
            source.export(partition, file.progress().after(), chunk -> {
                file.append(partition, chunk.upTo(), chunk.entries(), chunk.gaps());
                withSiblings.addAndGet(chunk.withSiblings());
                deletedOrExpired.addAndGet(chunk.deletedOrExpired());
                written.accept(chunk);
            });
            file.append(partition + 1, ByteString.EMPTY, List.of(), ExportGaps.NONE);
        }
    }
}
