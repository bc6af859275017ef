package io.kvcluster.node.backup;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Ends the current chunks of all chains, and queues them as one log object. */
final class LogSealer {
    /** The memory that a queued chunk takes besides its records. */
    private static final int CHUNK_OVERHEAD_BYTES = 1 << 10;

    private static final int SEALS_PER_RPO = 3;

    private final ArchiverContext context;
    private final Collection<Assignment> assignments;
    private final Runnable onUploaded;
    private long sealedNanos;
    private long unsealedBytes;

    /** The ring's defaults when the unsealed rounds ran. */
    private @Nullable Defaults defaults;

    /** @param assignments a view of the archiver's current assignments */
    LogSealer(ArchiverContext context, Collection<Assignment> assignments, Runnable onUploaded) {
        this.context = context;
        this.assignments = assignments;
        this.onUploaded = onUploaded;
        this.sealedNanos = context.node().clock().nanos();
    }

    boolean isDue(Ring ring) {
        return !ring.defaults().equals(defaults)
                || context.node().clock().nanos() - sealedNanos
                        >= context.settings().rpo().toNanos() / SEALS_PER_RPO;
    }

    /** Seals early if the chunks have become large. */
    void onBuffered(long addedBytes) {
        unsealedBytes += addedBytes;
        Ring ring = context.node().rings().get();
        if (ring != null && unsealedBytes >= context.settings().objectBytes()) {
            seal(ring);
        }
    }

    void seal(Ring ring) {
        Defaults during = Objects.requireNonNullElse(defaults, ring.defaults());
        defaults = ring.defaults();
        sealedNanos = context.node().clock().nanos();
        unsealedBytes = 0;
        String name = new ArchiveLayout(ring.clusterId())
                .log(
                        context.millis(),
                        context.node().storeId(),
                        context.random().nextLong());
        Map<Assignment, Chain.Sealed> sealed = new LinkedHashMap<>();
        for (Assignment assignment : assignments) {
            if (assignment.chain != null) {
                assignment.chain.seal(name).ifPresent(chunk -> sealed.put(assignment, chunk));
            }
        }
        if (sealed.isEmpty()) {
            return;
        }
        context.queue().reserve((long) CHUNK_OVERHEAD_BYTES * sealed.size());
        context.queue().add(archive -> {
            archive.put(name, encode(sealed.values(), ring.partitions(), during));
            return () -> {
                sealed.forEach(this::onChunkUploaded);
                onUploaded.run();
            };
        });
    }

    private void onChunkUploaded(Assignment assignment, Chain.Sealed chunk) {
        assignment.uploadedFloor = chunk.floor();
        assignment.uploadedBeginMillis = Math.max(assignment.uploadedBeginMillis, chunk.lastBeginMillis());
        context.queue().release(CHUNK_OVERHEAD_BYTES + chunk.records().bytes());
    }

    /** Runs on the worker. */
    private byte[] encode(Collection<Chain.Sealed> sealed, int partitions, Defaults policy) throws IOException {
        ObjectFormat.Writer object = new ObjectFormat.Writer();
        List<Chunk> chunks = new ArrayList<>();
        for (Chain.Sealed chunk : sealed) {
            chunks.add(chunk.header().apply(object.add(chunk.records())));
        }
        return object.finish(new Chunk.Header(
                partitions,
                context.settings().rpo().toMillis(),
                policy.getConflictResolution(),
                policy.getResolver(),
                chunks));
    }
}
