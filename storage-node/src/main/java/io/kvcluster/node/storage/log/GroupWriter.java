package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry.Head;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements group commit. Takes queued entries, assigns consecutive LSNs and writes them to the active segment as one
 * batch with at most one fsync. Then posts their callbacks, in one task per owner loop. Owned by the log loop.
 *
 * <p>Network file systems and thin volumes may report a full disk only at the fsync. The batch is then <em>rolled
 * back</em>: the segment ends before it, and the batch is written again to the next segment. Its callbacks run once
 * that write is durable.
 */
final class GroupWriter {
    private static final Logger log = LoggerFactory.getLogger(GroupWriter.class);

    private final LogConfig config;
    private final Segments segments;
    private final LogMeter meter;
    private final Loop[] owners;
    private final GroupBuffer group;
    /** Callbacks that have not been posted yet, by owner index. */
    private final List<List<Runnable>> ends = new ArrayList<>();
    /** The entries of the current batch, in order. */
    private final List<LogEntry> underWay = new ArrayList<>();

    private long nextLsn;
    private long hlcFloor;
    private boolean marked = true;
    private boolean cutOff;
    /** Whether the current batch has an entry that needs an fsync even with Periodic durability. */
    private boolean forced;

    /** @param owners the callback loops, indexed by {@link LogEntry#owner} */
    GroupWriter(LogConfig config, Segments segments, LogMeter meter, Loop[] owners, long hlcFloor) {
        this.config = config;
        this.segments = segments;
        this.meter = meter;
        this.owners = owners;
        this.group = new GroupBuffer(Math.min(config.groupBytes(), config.segmentBytes()) + GroupBuffer.HEAD_BYTES);
        this.nextLsn = segments.writtenLsn() + 1;
        this.hlcFloor = hlcFloor;
        for (int i = 0; i < owners.length; i++) {
            ends.add(new ArrayList<>());
        }
    }

    /** Returns the highest HLC timestamp that was reserved or written. */
    long hlcFloor() {
        return hlcFloor;
    }

    /** Returns true if the last entry written is an idle mark, or if nothing was written. */
    boolean isMarked() {
        return marked;
    }

    /** Returns true if the active segment has space for the entry and a format version that supports it. */
    boolean hasRoomFor(LogEntry entry) {
        return entry.since() <= segments.version()
                && segments.position() + GroupBuffer.HEAD_BYTES + LogFormat.size(entry.payloadBytes())
                        <= segmentBytes();
    }

    /** Returns the unused bytes of the active segment. */
    long remainingBytes() {
        return segmentBytes() - segments.position();
    }

    private long segmentBytes() {
        return Math.min(config.segmentBytes(), segments.length());
    }

    /**
     * Writes one batch with as many queued entries as fit, and always at least the first.
     *
     * @return the number of entries in the batch
     */
    int write(LogInbox inbox) throws IOException {
        group.begin(segments.position());
        LogEntry entry = inbox.peek();
        while (entry != null && joins(entry)) {
            underWay.add(inbox.take());
            add(entry);
            entry = inbox.peek();
        }
        int entries = underWay.size();
        finish();
        return entries;
    }

    private boolean joins(LogEntry entry) {
        int bytes = group.bytes() + LogFormat.size(entry.payloadBytes());
        return group.isEmpty()
                || (group.hasRoomFor(entry.payloadBytes())
                        && segments.position() + bytes <= segmentBytes()
                        && entry.since() <= segments.version());
    }

    private void add(LogEntry entry) {
        hlcFloor = Math.max(hlcFloor, entry.hlc());
        Head head = group.add(segments.format(), entry, nextLsn++);
        LogEntry.End end = entry.end();
        ends.get(entry.owner()).add(() -> end.durable(head));
        marked = entry.type() == LogMark.IDLE_MARK;
        forced |= entry.isForced();
    }

    private void finish() throws IOException {
        int start = segments.position();
        try {
            segments.write(group.finish(segments.format(), segments.durableLsn(), hlcFloor), nextLsn - 1);
            meter.group(underWay.size());
            if (forced || config.durability() instanceof Durability.Fsync) {
                forced = false;
                segments.force();
            }
        } catch (DiskFullException full) {
            if (!(config.durability() instanceof Durability.Fsync)) {
                throw full; // acknowledged writes that were not yet synced may be lost too
            }
            cutOff(start, full);
            return;
        }
        underWay.clear();
        postEnds();
    }

    /** Rolls back the current batch. All data before {@code start} is durable; any part of the batch may be too. */
    private void cutOff(int start, DiskFullException full) {
        log.warn(
                "The disk reported that it is full while a batch was written; the batch will be retried in a new segment",
                full);
        nextLsn -= underWay.size();
        segments.cutOff(start, nextLsn - 1);
        ends.forEach(List::clear);
        cutOff = true;
    }

    /** Returns true if a rolled-back batch awaits its retry. Nothing else may be written to the active segment then. */
    boolean isCutOff() {
        return cutOff;
    }

    /** Retries the rolled-back batch after segment rotation. It may be rolled back again. */
    void writeAgain() throws IOException {
        cutOff = false;
        group.begin(segments.position());
        underWay.forEach(this::add);
        finish();
    }

    /** Rejects the entry. Its callback is posted by the next {@link #postEnds}. */
    void refuse(LogEntry entry, Refusal why) {
        LogEntry.End end = entry.end();
        ends.get(entry.owner()).add(() -> end.refused(why));
    }

    void postEnds() {
        for (int owner = 0; owner < ends.size(); owner++) {
            List<Runnable> ended = ends.get(owner);
            if (!ended.isEmpty()) {
                ends.set(owner, new ArrayList<>(ended.size()));
                owners[owner].post(() -> ended.forEach(Runnable::run));
            }
        }
    }
}
