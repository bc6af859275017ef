package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.storage.raft.RaftLog.Recovered;
import io.kvcluster.node.storage.raft.RaftLog.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Raft logs survive restarts, power cuts and compaction, and recover the most recently written state and entries. */
class RaftLogTest {
    private static final int P = 1;

    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));
    private SimulatedStore node;

    @BeforeEach
    void open() throws StoreException {
        node = SimulatedStore.openReady(disk);
    }

    private void powerCut() throws StoreException {
        disk = disk.afterPowerCut();
        open();
    }

    private Recovered<byte[]> load(int partition) {
        AtomicReference<Recovered<byte[]>> kept = new AtomicReference<>();
        node.loop(partition).post(() -> node.store.raftLog().load(partition, bytes -> bytes, kept::set));
        node.environment.runUntil(() -> kept.get() != null);
        return kept.get();
    }

    private void write(int partition, Write write) {
        boolean[] durable = {false};
        node.loop(partition).post(() -> node.store.raftLog().write(partition, write, () -> durable[0] = true));
        node.environment.runUntil(() -> durable[0]);
    }

    private static Write entries(long start, long last, String... entries) {
        return write("", start, last, entries);
    }

    private static Write write(String state, long start, long last, String... entries) {
        List<ByteBuffer> bytes = new ArrayList<>();
        for (String entry : entries) {
            bytes.add(ByteBuffer.wrap(entry.getBytes()));
        }
        return new Write(state.getBytes(), start, last, bytes);
    }

    private static String text(Recovered<byte[]> kept) {
        List<String> entries = kept.entries().stream().map(String::new).toList();
        String state = kept.state() == null ? "nothing" : new String(kept.state());
        return state + " " + (entries.isEmpty() ? "" : kept.firstIndex()) + entries
                + (kept.isIntact() ? "" : " damaged");
    }

    @Test
    void recoversStateAndEntriesAfterShutdownAndPowerCut() throws StoreException {
        write(P, write("term 1", 0, 0, "a", "b"));
        write(P, entries(0, 2, "c"));
        write(2, write("term 7", 0, 0));
        assertThat(text(load(P))).isEqualTo("term 1 1[a, b, c]");

        node.close();
        open();
        assertThat(text(load(P))).isEqualTo("term 1 1[a, b, c]");
        powerCut();
        assertThat(text(load(P))).isEqualTo("term 1 1[a, b, c]");
        assertThat(text(load(2))).isEqualTo("term 7 []");
        assertThat(text(load(3))).isEqualTo("nothing []");
    }

    @Test
    void laterWritesTruncateEarlierEntries() throws StoreException {
        write(P, write("term 1", 0, 0, "a", "b", "c", "d"));
        write(P, write("term 2", 0, 1, "B"));
        powerCut();
        assertThat(text(load(P))).isEqualTo("term 2 1[a, B]");

        write(P, write("term 3", 0, 1));
        powerCut();
        assertThat(text(load(P))).isEqualTo("term 3 1[a]");

        write(P, entries(1, 1, "B2", "C2"));
        powerCut();
        assertThat(text(load(P))).isEqualTo("term 3 2[B2, C2]");
    }

    @Test
    void discardedRaftLogIsNotRecovered() throws StoreException {
        write(P, write("term 1", 0, 0, "a", "b"));
        node.loop(P).post(() -> node.store.raftLog().discard(P));
        write(2, write("term 1", 0, 0));
        powerCut();
        assertThat(text(load(P))).isEqualTo("nothing []");
    }

    /** The scan at startup prunes compacted entries once a partition has more than about a thousand. */
    @Test
    void aLongLogKeepsEveryEntryAfterItsStart() throws StoreException {
        int batch = 300;
        int retained = 1_000;
        long last = 0;
        write(P, write("term 1", 0, 0));
        while (last < 3_000) {
            write(P, entries(Math.max(0, last - retained), last, numbered(last + 1, last + batch)));
            last += batch;
        }
        long first = last - batch - retained + 1;

        powerCut();

        assertThat(text(load(P))).isEqualTo("term 1 " + first + List.of(numbered(first, last)));
    }

    private static String[] numbered(long first, long last) {
        return LongStream.rangeClosed(first, last).mapToObj(Long::toString).toArray(String[]::new);
    }

    private boolean exists(String segment) {
        return disk.list(LogFiles.DIRECTORY).stream().anyMatch(segment::endsWith);
    }

    @Test
    @Tag("tier2")
    void compactionKeepsLiveEntriesAndRestoresNoTruncatedOnes() throws StoreException {
        write(P, write("term 1", 0, 0, "old 1", "old 2", "old 3"));
        write(P, write("term 2", 0, 1, "new 2"));
        write(2, write("term 1", 0, 0, "a"));
        String first = LogFiles.segment(2);
        assertThat(disk.content(first)).isNotEmpty();
        for (long index : LongStream.rangeClosed(3, 200).toArray()) {
            write(P, entries(Math.max(0, index - 5), index - 1, "new " + index));
            node.fillOtherPartitions(1);
        }
        node.environment.runUntil(() -> !exists(first));

        assertThat(text(load(P))).isEqualTo("term 2 196[new 196, new 197, new 198, new 199, new 200]");
        assertThat(text(load(2))).isEqualTo("term 1 1[a]");
        powerCut();
        assertThat(text(load(P))).isEqualTo("term 2 196[new 196, new 197, new 198, new 199, new 200]");
        assertThat(text(load(2))).isEqualTo("term 1 1[a]");
    }
}
