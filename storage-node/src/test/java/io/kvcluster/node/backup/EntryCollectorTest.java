package io.kvcluster.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.AppliedEntries;
import io.kvcluster.node.replica.SteppedLoop;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryCollectorTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final BackupSettings SETTINGS = new BackupSettings(SECOND, SECOND, 40_000, 1, SECOND, 1, SECOND);

    private final List<String> received = new ArrayList<>();
    private final SteppedLoop archiver = new SteppedLoop();
    private final ByteBudget budget = new ByteBudget(TestMemory.account(), SETTINGS.objectBytes());
    private final EntryCollector collector = new EntryCollector(
            new AppliedEntries() {
                @Override
                public void onGap() {
                    received.add("gap");
                }

                @Override
                public void onRecord(Key key, KeyRecord record) {
                    received.add("record " + Hlc.millis(record.greatestHlc()));
                }

                @Override
                public void onClosed(long hlc) {
                    received.add("closed " + Hlc.millis(hlc));
                }
            },
            archiver,
            budget,
            SETTINGS);

    @Test
    void aKeyKeepsItsLastVersionOfEachInterval() {
        List.of(100, 1_000, 1_001, 1_500).forEach(millis -> write("key", millis, 10));
        collector.onClosed(Hlc.of(2_001, 0));
        archiver.runAll();

        assertThat(received).containsExactly("record 1000", "record 1500", "closed 2001");
        assertThat(budget.used()).isZero();
    }

    @Test
    void aFullBufferLeavesAGapInsteadOfAClosedTime() {
        for (int i = 1; i <= 100; i++) {
            write("key-" + i, i, 1_000);
        }
        assertThat(budget.used()).isLessThan(3 * SETTINGS.objectBytes());
        archiver.runAll();
        received.clear();

        collector.onClosed(Hlc.of(1_001, 0));
        write("later", 1_500, 1_000);
        collector.onClosed(Hlc.of(2_001, 0));
        archiver.runAll();

        assertThat(received).containsExactly("gap", "record 1500", "closed 2001");
    }

    private void write(String key, long millis, int valueBytes) {
        Dot dot = new Dot(Hlc.of(millis, 0), new Actor(1, 1));
        collector.onRecord(
                Key.of(key),
                new KeyRecord(
                        KeyOwnership.OWNED,
                        List.of(Sibling.value(dot, new byte[valueBytes])),
                        KeyRecord.EMPTY.context().with(dot)));
    }
}
