package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.ForwardingDisk;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class SegmentAllocationTest {

    private static final int SEGMENT_BYTES = 512 << 10;

    private final List<String> unwritten = new ArrayList<>();

    @Test
    void theSegmentAfterAChangeOfFormatIsNotZeroFilled() throws StoreException {
        SimulatedStore node = open();
        fillTwoSegments(node, 16 << 10);

        assertThat(node.append(0, InternalKeys.slot(0, 0), new byte[1], new byte[1], 1))
                .isInstanceOf(RecordStore.AppendResult.Durable.class);
        node.environment.runFor(10_000_000);
        assertThat(unwritten).hasSize(1);

        fillTwoSegments(node, 16 << 10);
        assertThat(unwritten).hasSize(1);
    }

    private SimulatedStore open() throws StoreException {
        ForwardingDisk disk = new ForwardingDisk(new SimulatedDisk(new SplittableRandom(1))) {
            @Override
            public DiskFile createUnwritten(String name, long length, BooleanSupplier urgent) throws IOException {
                unwritten.add(name);
                return create(name, length);
            }
        };
        StoreConfig config = new StoreConfig(
                SimulatedStore.PARTITIONS,
                new Durability.Fsync(),
                SEGMENT_BYTES,
                SEGMENT_BYTES,
                256,
                SEGMENT_BYTES,
                0,
                0,
                1,
                64,
                SimulatedStore.HINTS,
                SimulatedStore.COMPACTION);
        SimulatedStore node = SimulatedStore.open(1, disk, "boot", config);
        node.awaitReady();
        return node;
    }

    @Test
    void segmentsAreZeroFilledUnlessThePreviousOneHadLargeBatches() throws StoreException {
        SimulatedStore node = open();
        fillTwoSegments(node, 16 << 10);
        assertThat(unwritten).isEmpty();

        fillTwoSegments(node, 200 << 10);
        assertThat(unwritten).isNotEmpty();

        fillTwoSegments(node, 16 << 10);
        unwritten.clear();
        fillTwoSegments(node, 16 << 10);
        assertThat(unwritten).isEmpty();
    }

    private static void fillTwoSegments(SimulatedStore node, int recordBytes) {
        int wanted = node.segments() + 2;
        for (int i = 0; node.segments() < wanted; i++) {
            assertThat(node.append(0, Key.of(wanted + "-" + i), new byte[1], new byte[recordBytes], 1))
                    .isInstanceOf(RecordStore.AppendResult.Durable.class);
        }
        node.environment.runFor(10_000_000);
    }
}
