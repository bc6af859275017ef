package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.seams.SimulatedEnvironment;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests the log with a single user that stores counters. The log needs to know nothing beyond what the user registers.
 */
class LogTest {
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int PADDING = 200;

    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));
    private final List<Integer> batchSizes = new ArrayList<>();
    private SimulatedEnvironment environment;
    private Log log;
    private Counters counters;

    private enum CounterType implements EntryType {
        /** u32 counter, u64 value, padding. */
        SET(12),
        /** The same payload as an entry type of a future format version. */
        SET_LATER(13) {
            @Override
            public int minFormatVersion() {
                return SegmentHeader.FORMAT + 1;
            }
        };

        private final byte code;

        CounterType(int code) {
            this.code = (byte) code;
        }

        @Override
        public byte code() {
            return code;
        }

        @Override
        public IndexedEntry index(StoredEntry entry) {
            byte[] meta = new byte[Integer.BYTES + Long.BYTES];
            entry.buffer().get(entry.payloadAt(), meta);
            return new IndexedEntry(this, 0, entry.lsn(), entry.at(), new byte[0], meta);
        }
    }

    /** Tracks the latest value and log location of each counter. */
    private final class Counters implements LogUser, EntryVisitor {
        private final Map<Integer, IndexedEntry> newest = new TreeMap<>();

        private long value(int counter) {
            return ByteBuffer.wrap(newest.get(counter).meta()).getLong(Integer.BYTES);
        }

        @Override
        public void visit(IndexedEntry entry) {
            newest.merge(ByteBuffer.wrap(entry.meta()).getInt(), entry, (a, b) -> a.lsn() > b.lsn() ? a : b);
        }

        @Override
        public Collection<? extends EntryType> types() {
            return List.of(CounterType.values());
        }

        @Override
        public void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer) {
            Map<Integer, Long> live = new HashMap<>();
            newest.values()
                    .forEach(entry ->
                            live.merge(entry.at().segment(), (long) entry.at().bytes(), Long::sum));
            answer.accept(Optional.of(live));
        }

        @Override
        public SegmentRewrite beginRewrite() {
            return new SegmentRewrite() {
                @Override
                public void rewrite(List<StoredEntry> entries, Relocation copies) {
                    for (StoredEntry entry : entries) {
                        int counter = entry.buffer().getInt(entry.payloadAt());
                        IndexedEntry held = newest.get(counter);
                        if (held.at().equals(entry.at())) {
                            copies.add(
                                    entry,
                                    at -> newest.replace(
                                            counter,
                                            held,
                                            new IndexedEntry(held.type(), 0, held.lsn(), at, held.key(), held.meta())));
                        }
                    }
                }

                @Override
                public boolean hasRetentionCandidates() {
                    return false;
                }

                @Override
                public List<Integer> offsetsToRetain(List<SegmentSummary> others) {
                    return List.of();
                }
            };
        }
    }

    private void open() throws IOException, StoreException {
        environment = new SimulatedEnvironment(1, disk, "boot");
        LogFormats formats = new LogFormats(42, List.of(CounterType.values()));
        RecoveredLog recovered = new LogRecovery(disk, formats, 7, 1, SEGMENT_BYTES).recover(Optional.empty());
        LogConfig config = new LogConfig(
                new Durability.Fsync(),
                SEGMENT_BYTES,
                8 << 10,
                100,
                1 << 20,
                2 * SEGMENT_BYTES,
                new CompactionBounds(50, 1L << 30));
        log = new Log(
                new Log.Setup(
                        config,
                        environment,
                        formats,
                        7,
                        1,
                        (entries, nanos) -> batchSizes.add(entries),
                        failed -> {
                            throw new AssertionError(failed);
                        },
                        damage -> {
                            throw new AssertionError(damage.toString());
                        }),
                recovered,
                new Loop[0]);
        counters = new Counters();
        log.registerUsers(List.of(counters));
        log.loop().post(log::start);
        for (SealedSegment segment : log.view().all()) {
            log.visit(segment, counters);
        }
    }

    private void set(EntryType type, int counter, long value) {
        boolean[] durable = append(type, counter, value);
        environment.runUntil(() -> durable[0]);
    }

    /** @return a flag that becomes true when the entry is durable */
    private boolean[] append(EntryType type, int counter, long value) {
        byte[] payload = ByteBuffer.allocate(Integer.BYTES + Long.BYTES + PADDING)
                .putInt(counter)
                .putLong(value)
                .array();
        boolean[] durable = {false};
        LogEntry.Callback end = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                byte[] meta = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .putInt(counter)
                        .putLong(value)
                        .array();
                counters.visit(new IndexedEntry(type, 0, head.lsn(), head.at(), new byte[0], meta));
                durable[0] = true;
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                throw new AssertionError(why);
            }
        };
        assertThat(log.append(LogEntry.of(type, log.logLoopOwner(), 0, 0, payload, end)))
                .isEmpty();
        return durable;
    }

    @Test
    void entriesOfAnyUserOutliveCompactionAndPowerCuts() throws Exception {
        open();
        for (int value = 0; value < 600; value++) {
            set(CounterType.SET, value % 7 == 0 ? value : 1, value);
        }
        environment.runFor(10_000_000_000L);
        assertThat(log.compactionReport().rounds()).isGreaterThan(3);

        disk = disk.afterPowerCut();
        open();
        assertThat(counters.value(1)).isEqualTo(599);
        for (int value = 7; value < 600; value += 7) {
            assertThat(counters.value(value)).isEqualTo(value);
        }
    }

    /** The initial batch of three entries shows the log that there are concurrent callers. */
    @Test
    void batchesCloselySpacedEntriesUnderHighCpuLoad() throws Exception {
        open();
        assertThat(batchSizesForBurstOfThreeThenTwoMore()).containsExactly(3, 1, 1);
        environment.setCpuLoad(1);
        assertThat(batchSizesForBurstOfThreeThenTwoMore()).containsExactly(3, 2);
        environment.setCpuLoad(0);
        assertThat(batchSizesForBurstOfThreeThenTwoMore()).containsExactly(3, 1, 1);
    }

    private List<Integer> batchSizesForBurstOfThreeThenTwoMore() {
        for (int write = 0; write < 12; write++) { // The log samples CPU load only while it has work.
            set(CounterType.SET, 1, write);
            environment.runFor(40_000_000);
        }
        batchSizes.clear();
        for (int counter = 1; counter <= 3; counter++) {
            append(CounterType.SET, counter, 1);
        }
        environment.runFor(10_000);
        append(CounterType.SET, 4, 1);
        environment.runFor(10_000);
        boolean[] last = append(CounterType.SET, 5, 1);
        environment.runUntil(() -> last[0]);
        return List.copyOf(batchSizes);
    }

    @Test
    void segmentUsesLowestFormatVersionItsEntriesNeed() throws Exception {
        open();
        set(CounterType.SET, 1, 10);
        disk.onProcessExit();
        open();
        assertThat(counters.value(1)).isEqualTo(10);

        set(CounterType.SET_LATER, 1, 11);
        disk.onProcessExit();
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(
                        "has format version %d, this software reads versions up to %d",
                        SegmentHeader.FORMAT + 1, SegmentHeader.FORMAT);
    }

    @Test
    void rejectsEntryTypesWithoutRegisteredUser() throws Exception {
        open();
        assertThatThrownBy(() -> log.registerUsers(List.of()))
                .hasMessageContaining("compaction would lose its entries");
    }
}
