package io.kvcluster.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeReadsTest {
    private static final int MIB = 1024 * 1024;

    private final LargeReads reads = new LargeReads();
    private final List<Integer> started = new ArrayList<>();

    @Test
    void limitsConcurrentLargeReadsAndStartsQueuedOnesInOrder() {
        IntStream.range(0, 10).forEach(i -> reads.start(MIB, () -> started.add(i)));
        assertThat(started).containsExactly(0, 1, 2, 3);
        reads.ended(MIB);
        reads.ended(MIB);
        assertThat(started).containsExactly(0, 1, 2, 3, 4, 5);
    }

    @Test
    void smallReadsNeverWaitAndSingleReadMayExceedLimit() {
        reads.start(9 * MIB, () -> started.add(0));
        reads.start(MIB, () -> started.add(1));
        reads.start(100, () -> started.add(2));
        assertThat(started).containsExactly(0, 2);
    }

    @Test
    void synchronousCompletionsDoNotOverflowStack() {
        reads.start(4 * MIB, () -> {}); // fills the budget, so that the other reads queue
        IntStream.range(0, 100_000)
                .forEach(i -> reads.start(MIB, () -> {
                    started.add(i);
                    reads.ended(MIB);
                }));
        assertThat(started).isEmpty();
        reads.ended(4 * MIB);
        assertThat(started).hasSize(100_000);
    }
}
