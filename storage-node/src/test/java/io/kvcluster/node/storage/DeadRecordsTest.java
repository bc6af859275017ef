package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compaction frees the records of a collected key, and keeps the last one only as a tombstone that hides an older value. */
class DeadRecordsTest {

    private static final int VALUE_BYTES = 1 << 10;
    private static final long WATERMARK = Hlc.of(1_000, 0);

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(3));
    private SimulatedStore node;
    private long hlc;

    enum End {
        DELETED,
        EXPIRED
    }

    @BeforeEach
    void open() throws StoreException {
        node = SimulatedStore.openReady(disk);
        node.<Boolean>await(
                0, done -> node.store.raiseRepairedUpTo(0, WATERMARK, node.loop(0), () -> done.accept(true)));
    }

    /** Emptying such a value would destroy it on every replica if log damage brought it back. */
    @Test
    void aValueThatExpiresAfterTheWatermarkIsNotRetained() {
        Sibling value = Sibling.expiring(dot(), new byte[1], Hlc.millis(WATERMARK) + 1);
        KeyRecord record = new KeyRecord(KeyOwnership.LEADERLESS, List.of(value), Context.of(value.dot()));
        byte[] meta = RecordCodec.encode(record.meta());

        assertThat(DeadRecords.mayBeLast(meta, WATERMARK)).isFalse();
        assertThat(DeadRecords.mayBeLast(meta, Hlc.of(Hlc.millis(WATERMARK) + 1, 0)))
                .isTrue();
    }

    /** The last records are compacted first, and retained. Their new segments then seem to hold older records of every key. */
    @ParameterizedTest
    @EnumSource
    void theRecordsOfCollectedKeysDoNotRetainEachOther(End end) {
        int groups = 20;
        for (int group = 0; group < groups; group++) {
            for (int i = 0; i < 8; i++) {
                append("key-" + group + "-" + i, value(end));
            }
            fillSegment("cold-" + group + "-", true);
            for (int i = 0; i < 8; i++) {
                append("key-" + group + "-" + i, last(end));
                collect("key-" + group + "-" + i);
            }
            fillSegment("hot", false);
        }
        compactUnderOtherWrites();
        node.drop(2);
        compactUnderOtherWrites();

        assertThat(node.store.report().log().logBytes()).isLessThan(4L * SimulatedStore.SEGMENT_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void aRebuildFindsATombstoneWhileAColdSegmentHasAnOlderValue(End end) throws StoreException, IOException {
        append("gone", value(End.DELETED));
        fillSegment("cold-", true);
        Sibling last = last(end);
        append("gone", last);
        int lastSegment = found("gone").at().segment();
        collect("gone");

        compactUnderOtherWrites();
        assertThat(disk.exists(LogFiles.segment(1))).isTrue();
        assertThat(disk.exists(LogFiles.segment(lastSegment))).isFalse();
        disk.onProcessExit();
        disk.delete("index");
        node = SimulatedStore.openReady(disk);

        Lookup.Found found = found("gone");
        KeyRecord record = RecordCodec.decode(((ReadResult.Bytes) node.read(0, Key.of("gone"), found.at())).record());
        assertThat(record.greatest()).contains(last.dot());
        assertThat(record.meta().siblings().getFirst().tombstone()).isTrue();
        assertThat(RecordCodec.decodeMeta(found.meta())).isEqualTo(record.meta());
    }

    private Dot dot() {
        return new Dot(++hlc, new Actor(1, 1));
    }

    private Sibling value(End end) {
        byte[] value = new byte[VALUE_BYTES];
        return end == End.EXPIRED ? Sibling.expiring(dot(), value, 1) : Sibling.value(dot(), value);
    }

    private Sibling last(End end) {
        return end == End.DELETED ? Sibling.tombstone(dot()) : value(end);
    }

    private void append(String key, Sibling sibling) {
        KeyRecord record = new KeyRecord(KeyOwnership.LEADERLESS, List.of(sibling), Context.of(sibling.dot()));
        assertThat(node.append(0, Key.of(key), RecordCodec.encode(record.meta()), RecordCodec.encode(record), hlc))
                .isInstanceOf(AppendResult.Durable.class);
    }

    /** @param live distinct keys in partition 2, instead of overwrites in partition 1 */
    private void fillSegment(String prefix, boolean live) {
        int segment = 0;
        for (int i = 0; ; i++) {
            String key = live ? prefix + i : prefix;
            int partition = live ? 2 : 1;
            node.append(partition, key, SimulatedStore.value(i));
            int now = ((Lookup.Found) node.lookup(partition, Key.of(key))).at().segment();
            if (i > 0 && now != segment) {
                return;
            }
            segment = now;
        }
    }

    private Lookup.Found found(String key) {
        return (Lookup.Found) node.lookup(0, Key.of(key));
    }

    private void collect(String key) {
        Lookup.Found found = found(key);
        boolean removed = node.await(0, done -> done.accept(node.store.removeFromIndex(0, Key.of(key), found.at())));
        assertThat(removed).isTrue();
    }

    private void compactUnderOtherWrites() {
        for (int round = 0; round < 5; round++) {
            fillSegment("hot", false);
            node.environment.runFor(6_000_000_000L);
        }
    }
}
