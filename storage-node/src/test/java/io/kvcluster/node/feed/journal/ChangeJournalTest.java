package io.kvcluster.node.feed.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.feed.ChangedKey;
import io.kvcluster.proto.feed.LogLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeJournalTest {
    private static final KeyRange ALL = KeyRange.withPrefix(new byte[0]);

    private record Change(long position, int partition, ChangedKey report) {}

    private final AtomicLong positions = new AtomicLong();

    @ParameterizedTest(name = "{0} bytes")
    @ValueSource(ints = {256, 4_096, 65_536})
    void everyPositionThatItReachesBackToYieldsAllLaterChanges(int maxBytes) {
        ChangeJournal journal = new ChangeJournal(positions, maxBytes, TestMemory.account());
        Random random = new Random(maxBytes);
        KeyRange range = KeyRange.withPrefix(Key.of("a").bytes());
        List<Change> inRange = new ArrayList<>();
        int complete = 0;

        for (int i = 0; i < 2_000; i++) {
            positions.addAndGet(random.nextInt(3)); // the journals of other loops
            Key key = Key.of((random.nextBoolean() ? "a" : "b").repeat(1 + random.nextInt(100)));
            ChangedKey report = ChangedKey.newBuilder()
                    .setKey(ByteString.copyFrom(key.bytes()))
                    .setDigest(random.nextLong())
                    .setValueBytes(random.nextInt(1 << 20))
                    .build();
            int partition = random.nextInt(1 << 16);
            long position;
            if (random.nextBoolean()) {
                position = journal.append(partition, key, report.getDigest(), report.getValueBytes());
            } else {
                FeedReplica.Place place = new FeedReplica.Place(i, 2 * i, 1 + i);
                position = journal.append(partition, key, report.getDigest(), report.getValueBytes(), 1 + i, place);
                report = report.toBuilder()
                        .setHlc(1 + i)
                        .setLocation(LogLocation.newBuilder()
                                .setSegment(i)
                                .setOffset(2 * i)
                                .setLength(1 + i))
                        .build();
            }
            if (range.contains(key)) {
                inRange.add(new Change(position, partition, report));
            }
            assertThat(journal.allocatedBytes()).isLessThanOrEqualTo(maxBytes);
            assertThat(journal.reachesBackTo(position - 1)).isTrue();
            long after = position - random.nextInt(maxBytes / 16);
            if (journal.reachesBackTo(after)) {
                complete++;
                assertThat(read(journal, after, range))
                        .isEqualTo(inRange.stream()
                                .filter(change -> change.position() > after)
                                .toList());
            }
        }

        assertThat(complete).isGreaterThan(100);
        assertThat(journal.reachesBackTo(0)).isFalse();
    }

    @Test
    void aStoppedReadContinuesAtTheRefusedEntry() {
        ChangeJournal journal = new ChangeJournal(positions, 4_096, TestMemory.account());
        journal.append(0, Key.of("a"), 1, 0);
        long second = journal.append(0, Key.of("b"), 2, 0);

        long upTo = journal.read(0, journal.position(), ALL, entry -> entry.position() < second);

        assertThat(upTo).isLessThan(journal.position());
        assertThat(read(journal, upTo, ALL)).extracting(Change::position).containsExactly(second);
    }

    @Test
    void aLongRunOfOtherKeysTakesSeveralReads() {
        ChangeJournal journal = new ChangeJournal(positions, 1 << 20, TestMemory.account());
        KeyRange range = KeyRange.of(Key.of("wanted"));
        for (int i = 0; i < 30_000; i++) {
            journal.append(0, Key.of("other"), i, 0);
        }
        long wanted = journal.append(0, Key.of("wanted"), 1, 0);

        long upTo = journal.read(0, journal.position(), range, _ -> true);

        assertThat(upTo).isStrictlyBetween(0L, wanted - 1);
        assertThat(read(journal, upTo, range)).extracting(Change::position).containsExactly(wanted);
    }

    @Test
    void aKeyThatExceedsTheLimitIsKeptUntilTheNextChange() {
        ChangeJournal journal = new ChangeJournal(positions, 256, TestMemory.account());

        journal.append(0, Key.of("k".repeat(Limits.KEY_BYTES)), 1, 0);
        assertThat(read(journal, 0, ALL)).hasSize(1);
        journal.append(0, Key.of("k"), 2, 0);

        assertThat(journal.reachesBackTo(0)).isFalse();
        assertThat(journal.allocatedBytes()).isLessThanOrEqualTo(256);
    }

    @Test
    void clearingInvalidatesEvenTheLatestPosition() {
        ChangeJournal journal = new ChangeJournal(positions, 4_096, TestMemory.account());
        long latest = journal.append(0, Key.of("a"), 1, 0);

        journal.clear();

        assertThat(journal.reachesBackTo(latest)).isFalse();
        assertThat(journal.reachesBackTo(journal.position())).isTrue();
        assertThat(journal.allocatedBytes()).isZero();
    }

    private static List<Change> read(ChangeJournal journal, long after, KeyRange range) {
        List<Change> changes = new ArrayList<>();
        long upTo = journal.read(
                after,
                journal.position(),
                range,
                entry -> changes.add(new Change(entry.position(), entry.partition(), entry.toReport())));
        assertThat(upTo).isEqualTo(journal.position());
        return changes;
    }
}
