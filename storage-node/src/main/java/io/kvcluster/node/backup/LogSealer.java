package io.kvcluster.node.backup;

import io.kvcluster.proto.link.StoreMark;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Ends the current chunks of all chains, and queues them as one log object. */
final class LogSealer {
    /** The memory that a queued chunk takes besides its records. */
    private static final int CHUNK_OVERHEAD_BYTES = 1 << 10;

    private static final int SEALS_PER_RPO = 3;

    /** A restore reads at most this many objects of a node before it finds a shortcut. */
    private static final int SEALS_PER_SHORTCUT = 30;

    /** Records are repeated until a log object has this many bytes, so the length of a chain depends on its data and not on its age. */
    private static final long ANCHOR_BYTES = 512 << 10;

    private final ArchiverContext context;
    private final Collection<Assignment> assignments;
    private final Runnable onUploaded;
    private long sealedNanos;
    private long unsealedBytes;
    private int sealsSinceShortcut;
    private String lastUploaded = "";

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
                || chains().anyMatch(Chain::hasFirstRound)
                || context.node().clock().nanos() - sealedNanos
                        >= context.settings().rpo().toNanos() / SEALS_PER_RPO;
    }

    /** Empty before the first upload. */
    String lastUploaded() {
        return lastUploaded;
    }

    void forgetUploads() {
        lastUploaded = "";
    }

    Stream<Chain> chains() {
        return assignments.stream().flatMap(each -> Stream.ofNullable(each.chain));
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
        boolean anchor =
                unsealedBytes + chains().mapToLong(Chain::bytesSinceAnchor).sum()
                        >= Math.min(ANCHOR_BYTES, context.settings().objectBytes() / 2);
        boolean shortcut = anchor || sealsSinceShortcut >= SEALS_PER_SHORTCUT;
        sealsSinceShortcut = shortcut ? 0 : sealsSinceShortcut + 1;
        unsealedBytes = 0;
        String name = new ArchiveLayout(ring.clusterId())
                .log(
                        context.millis(),
                        context.node().storeId(),
                        context.random().nextLong());
        Map<Assignment, Chain.Sealed> sealed = new LinkedHashMap<>();
        for (Assignment assignment : assignments) {
            if (assignment.chain != null) {
                assignment.chain.seal(name, shortcut).ifPresent(chunk -> sealed.put(assignment, chunk));
            }
        }
        if (anchor) {
            chains().forEach(Chain::moveAnchor);
        }
        if (sealed.isEmpty()) {
            return;
        }
        context.queue().reserve((long) CHUNK_OVERHEAD_BYTES * sealed.size());
        // Must: a repeated upload has the same content.
        StoreMark mark = context.origin().history().mark(ring).orElse(StoreMark.getDefaultInstance());
        boolean clientAuth = context.origin().requiresClientAuth().getAsBoolean();
        Function<List<Chunk>, Chunk.Header> header = chunks -> new Chunk.Header(
                ring.partitions(),
                context.settings().rpo().toMillis(),
                during.getConflictResolution(),
                during.getResolver(),
                chunks,
                clientAuth,
                mark.getRecoveryEpoch(),
                mark.getRun(),
                mark.getDurableLsn());
        context.queue().add(archive -> {
            archive.put(name, encode(sealed.values(), header));
            return () -> {
                lastUploaded = name;
                sealed.forEach(this::onChunkUploaded);
                onUploaded.run();
            };
        });
    }

    private void onChunkUploaded(Assignment assignment, Chain.Sealed chunk) {
        assignment.uploadedFloor = chunk.floor();
        chunk.cuts().forEach(cut -> assignment.onCutUploaded(cut, context.settings()));
        if (chunk.lastRound().beginMillis() > assignment.uploaded.beginMillis()) {
            assignment.uploaded = chunk.lastRound();
        }
        context.queue().release(CHUNK_OVERHEAD_BYTES + chunk.records().bytes());
    }

    /** Runs on the worker. */
    private static byte[] encode(Collection<Chain.Sealed> sealed, Function<List<Chunk>, Chunk.Header> header)
            throws IOException {
        ObjectFormat.Writer object = new ObjectFormat.Writer();
        List<Chunk> chunks = new ArrayList<>();
        for (Chain.Sealed chunk : sealed) {
            chunks.add(chunk.header().apply(object.add(chunk.records())));
        }
        return object.finish(header.apply(chunks));
    }
}
