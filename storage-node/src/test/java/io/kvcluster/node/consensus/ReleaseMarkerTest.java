package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.LogName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReleaseMarkerTest {
    private static final int RELEASES = 1_000;

    private final RaftEntryCache entries =
            new RaftEntryCache(1, new RaftMemory(Long.MAX_VALUE, () -> Long.MAX_VALUE, TestMemory.account()));
    private final List<Long> written = new ArrayList<>();
    private final Queue<Runnable> syncs = new ArrayDeque<>();
    private final List<Long> marked = new ArrayList<>();
    private final ReleaseMarker marker = new ReleaseMarker(
            entries,
            0,
            (released, durable) -> {
                written.add(released);
                syncs.add(durable);
            },
            this::marked);

    ReleaseMarkerTest() {
        for (int i = 0; i < RELEASES; i++) {
            entries.add(release(i));
        }
    }

    @Test
    void aBacklogTakesTwoWrites() {
        LongStream.rangeClosed(1, RELEASES).forEach(this::stored);
        sync();

        assertThat(written).containsExactly(1L, (long) RELEASES);
        assertThat(marked).hasSize(RELEASES).isSorted();
    }

    @Test
    void theMarkerDoesNotPassAReleaseThatIsNotStored() {
        stored(1);
        stored(3);
        sync();
        assertThat(marked).containsExactly(1L);

        stored(2);
        sync();
        assertThat(written).containsExactly(1L, 3L);
        assertThat(marked).containsExactly(1L, 2L, 3L);
    }

    /** Entry 1 is never stored by itself. It ends with the key's later release, which has to wait for entry 2. */
    @Test
    void aSupersededReleaseDoesNotHoldTheMarker() {
        entries.add(release(0));

        marker.stored(entries.get(2), RELEASES + 1);
        sync();

        assertThat(marked).containsExactly(2L);
    }

    private static EntryPart release(int key) {
        return RaftEntry.of(new Term(1, 1), Key.of("key-" + key), KeyRecord.EMPTY.withOwnership(KeyOwnership.RELEASED))
                .split(new LogLayout(new LogName(0, false, 0), List.of(0), 8, 1))[0];
    }

    private void stored(long index) {
        marker.stored(entries.get(index), RELEASES);
    }

    private void marked(EntryPart entry) {
        marked.add(entry.index);
        entries.markStored(entry);
        marker.advance(RELEASES);
    }

    private void sync() {
        while (!syncs.isEmpty()) {
            syncs.remove().run();
        }
    }
}
