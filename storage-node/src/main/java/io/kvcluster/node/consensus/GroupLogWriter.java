package io.kvcluster.node.consensus;

import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes one replica's hard state and entries to the node's log. Confined to the log's loop. */
final class GroupLogWriter {
    private static final byte[] STATE_UNCHANGED = {};

    private final RaftLog log;
    private final int number;

    /** The hard state as last written. */
    private GroupState state;

    private Effect.@Nullable Persist lastPersist;

    /** Bytes compacted since the state was last written. The log on disk retains them until the next state write. */
    private long compactedBytes;

    GroupLogWriter(RaftLog log, int number, GroupState state) {
        this.log = log;
        this.number = number;
        this.state = state;
    }

    /**
     * Appends the entries of a Raft step, and the hard state if it changed.
     *
     * @param durable runs on the log's loop after the write is on disk
     */
    void append(Effect.Persist persist, List<RaftEntry> entries, Runnable durable) {
        byte[] changedState = STATE_UNCHANGED;
        Effect.Persist previous = lastPersist;
        if (previous == null || !persist.hasSameHardState(previous)) {
            GroupState next = PersistedGroup.state(persist, state);
            changedState = next.equals(state) ? STATE_UNCHANGED : next.toByteArray();
            state = next;
            compactedBytes = 0;
        }
        lastPersist = persist;
        List<ByteBuffer> bytes = new ArrayList<>(entries.size());
        long clock = 0;
        int format = 0;
        for (RaftEntry entry : entries) {
            bytes.add(entry.bytes().asReadOnlyByteBuffer());
            clock = Math.max(clock, entry.clock);
            format = Math.max(format, entry.format());
        }
        log.write(
                number,
                new RaftLog.Write(changedState, persist.start().index(), persist.first() - 1, bytes, clock, format),
                durable);
    }

    /** Writes the state outside a Raft step, so that the log can discard the entries up to {@code start}. */
    void writeState(LogPosition start, long lastIndex, Runnable durable) {
        edit(next -> {
            next.setStart(RaftCodec.encode(start));
            if (next.getReleasedByPartitionMap().values().stream().allMatch(index -> index <= start.index())) {
                next.clearReleasedByPartition();
            }
        });
        compactedBytes = 0;
        log.write(number, new RaftLog.Write(state.toByteArray(), start.index(), lastIndex, List.of()), durable);
    }

    /** Raises {@link PersistedGroup#released} for the next state write. */
    void raiseReleased(List<Integer> partitions, long index) {
        edit(next -> {
            if (number == RaftLog.head(number)) {
                next.setReleased(Math.max(next.getReleased(), index));
            } else {
                partitions.forEach(partition -> next.putReleasedByPartition(
                        partition, Math.max(next.getReleasedByPartitionOrDefault(partition, 0), index)));
            }
        });
    }

    /** Changes fields that the Raft core does not know, for the next state write. */
    void edit(Consumer<GroupState.Builder> change) {
        GroupState.Builder next = state.toBuilder();
        change.accept(next);
        state = next.build();
    }

    void addCompactedBytes(long bytes) {
        compactedBytes += bytes;
    }

    long compactedBytes() {
        return compactedBytes;
    }
}
