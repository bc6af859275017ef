package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes every key and its value, partition by partition, with keys in byte order. An export is not a snapshot. At level local, it reads from a
 * {@link SurvivorSource}; at other levels, from a {@link QuorumSource}. One thread runs it; any thread may read its counters.
 */
public final class Exporter {
    private final ExportSource source;
    private final ExportFile file;
    private final AtomicLong withSiblings = new AtomicLong();
    private final AtomicLong deletedOrExpired = new AtomicLong();
    private volatile int partition;
    private volatile long exported;
    private volatile long bytes;

    public Exporter(KvClient client, RequestOptions request, ExportFile file) {
        this.source = request.level() == Level.LOCAL
                ? new SurvivorSource(client, request.timeout())
                : new QuorumSource(client, request);
        this.file = file;
        this.partition = file.progress().partition();
        this.exported = file.progress().keys();
        this.bytes = file.progress().bytes();
    }

    /** Returns the partition that is being exported. */
    public int partition() {
        return partition;
    }

    /** Returns the number of keys written, including those written before the export was resumed. */
    public long exported() {
        return exported;
    }

    public long bytes() {
        return bytes;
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

    /** @throws IOException naming the partition or key that could not be listed, read or written; the export can be resumed */
    public void run(Ring ring) throws IOException, InterruptedException {
        ByteString after = file.progress().after();
        for (int p = file.progress().partition(); p < ring.partitions(); p++) {
            partition = p;
            source.export(p, after, this::append);
            after = ByteString.EMPTY;
            file.append(p + 1, after, List.of(), ExportGaps.NONE);
        }
        file.finish();
    }

    private void append(ExportSource.Chunk chunk) throws IOException {
        file.append(partition, chunk.upTo(), chunk.entries(), chunk.gaps());
        exported = file.progress().keys();
        bytes = file.progress().bytes();
        withSiblings.addAndGet(chunk.withSiblings());
        deletedOrExpired.addAndGet(chunk.deletedOrExpired());
    }
}
