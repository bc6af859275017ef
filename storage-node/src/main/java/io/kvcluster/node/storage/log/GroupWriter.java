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
 * Writes entries as groups into the active segment, forces each group once, and posts the ends back, one post per owner. Numbers
 * entries: LSNs are dense. Owned by the log's loop.
 *
 * <p>A disk that turns out to be full at the fsync (network file systems and thin volumes say so as late as then) <em>cuts the group
 * off</em>: the segment ends before it, and it is written again into the next one. Its entries end when that is durable.
 */
final class GroupWriter {
    private static final Logger log = LoggerFactory.getLogger(GroupWriter.class);

    private final LogConfig config;
    private final Segments segments;
    private final LogMeter meter;
    private final Loop[] owners;
    private final GroupBuffer group;
    /** By owner. */
    private final List<List<Runnable>> ends = new ArrayList<>();
    /** Of the group that is being made durable, in its order. */
    private final List<LogEntry> underWay = new ArrayList<>();

    private long nextLsn;
    private long hlcFloor;
    private boolean marked = true;
    private boolean cutOff;
    /** Something in the group is told only when it is durable, whatever the durability of the store is. */
    private boolean forced;

    /** @param owners that entries name */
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

    /** The largest HLC reserved or recorded. */
    long hlcFloor() {
        return hlcFloor;
    }

    /** The last thing that was written is an idle mark, or nothing was. */
    boolean isMarked() {
        return marked;
    }

    /** The active segment can take it. */
    boolean hasRoomFor(LogEntry entry) {
        return entry.since() <= segments.version()
                && segments.position() + GroupBuffer.HEAD_BYTES + LogFormat.size(entry.payloadBytes())
                        <= segmentBytes();
    }

    /** Unused bytes of the active segment. */
    long remainingBytes() {
        return segmentBytes() - segments.position();
    }

    private long segmentBytes() {
        return Math.min(config.segmentBytes(), segments.length());
    }

    /** Takes what fits into one group, the first entry in any case. @return how many */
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
                throw full; // what came before may be lost with it, and was acknowledged
            }
            cutOff(start, full);
            return;
        }
        underWay.clear();
        postEnds();
    }

    /** Everything before {@code start} is durable; any part of the group may be. */
    private void cutOff(int start, DiskFullException full) {
        log.warn("The disk is full, and said so only when entries were there: they go into another segment", full);
        nextLsn -= underWay.size();
        segments.cutOff(start, nextLsn - 1);
        ends.forEach(List::clear);
        cutOff = true;
    }

    /** A group waits to be written again, and nothing else may be written into the active segment. */
    boolean isCutOff() {
        return cutOff;
    }

    /** Into the next segment, which is the active one now. It may be cut off once more. */
    void writeAgain() throws IOException {
        cutOff = false;
        group.begin(segments.position());
        underWay.forEach(this::add);
        finish();
    }

    /** Tells its owner with the next {@link #postEnds}. */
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
