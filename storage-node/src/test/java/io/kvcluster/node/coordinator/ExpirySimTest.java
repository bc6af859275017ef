package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A value that a quorum read found expired stays expired, despite crashes, pauses, message loss, clock skew and clock
 * jumps. This guarantee depends on the write-back.
 */
@Tag("slow")
class ExpirySimTest {
    private static final long MILLIS = 1_000_000;
    private static final int SEEDS = 100;

    @Test
    @Tag("tier2")
    void onceAReadFoundNothingNoLaterReadFindsTheValueAgain() {
        int alive = 0;
        int gone = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed);
            assertThat(run.resurrected()).as("seed %d", seed).isEmpty();
            alive += (int) run.reads.stream().filter(Read::found).count();
            gone += (int) run.reads.stream().filter(read -> !read.found()).count();
        }
        assertThat(alive)
                .as("reads that found a value (too few would make the test vacuous)")
                .isGreaterThan(SEEDS * 20);
        assertThat(gone).isGreaterThan(SEEDS * 20);
    }

    @Test
    @Tag("tier2")
    void withoutTheWriteBackAViolationIsFound() {
        long violations = PlantedFault.SKIP_WRITE_BACK.apply(() -> LongStream.range(0, SEEDS)
                .filter(seed -> !new Run(seed).resurrected().isEmpty())
                .count());
        assertThat(violations).isPositive();
    }

    private record Read(int key, long invoked, long completed, boolean found) {}

    /** One seed. Short-lived keys are written one after another while clients keep reading them. */
    private static final class Run {
        private static final int KEYS = 12;
        private static final int READERS = 3;
        private static final int TTL_MILLIS = 60;

        private final SimulatedCluster cluster;
        final List<Read> reads = new ArrayList<>();
        private int acknowledged = -1;
        private boolean done;

        Run(long seed) {
            cluster = new SimulatedCluster(seed, 3, ConflictPolicy.LAST_WRITER_WINS);
            cluster.nodes.forEach(node -> node.clockOffsetMillis = cluster.random.nextInt(1_500));
            put(0);
            for (int reader = 0; reader < READERS; reader++) {
                cluster.time.after(cluster.random.nextInt(1_000_000), this::read);
            }
            cluster.nodes.forEach(this::scheduleFault);
            cluster.time.runUntil(() -> done);
        }

        private void put(int key) {
            if (key == KEYS) {
                done = true;
                return;
            }
            long deadline = cluster.time.now() + 100 * MILLIS;
            boolean[] ended = new boolean[1];
            cluster.submit(
                    anyNode(),
                    new Command.Put(
                            Key.of("key-" + key),
                            new byte[] {1},
                            new byte[0],
                            TTL_MILLIS,
                            RequestContexts.of(ConsistencyLevel.QUORUM, deadline)),
                    outcome -> {
                        if (!ended[0] && outcome instanceof Outcome.Applied) {
                            ended[0] = true;
                            acknowledged = key;
                            cluster.time.after(3L * TTL_MILLIS * MILLIS, () -> put(key + 1));
                        }
                    });
            // The outcome is unknown and the write may still be applied, so continue with the next key.
            cluster.time.at(deadline + 10 * MILLIS, () -> {
                if (!ended[0]) {
                    ended[0] = true;
                    put(key + 1);
                }
            });
        }

        private void read() {
            int key = acknowledged;
            long invoked = cluster.time.now();
            long deadline = invoked + 100 * MILLIS;
            boolean[] ended = new boolean[1];
            if (key < 0) {
                cluster.time.after(MILLIS, this::read);
                return;
            }
            cluster.submit(
                    anyNode(),
                    new Command.Get(Key.of("key-" + key), RequestContexts.of(ConsistencyLevel.QUORUM, deadline)),
                    outcome -> {
                        if (!ended[0]) {
                            ended[0] = true;
                            if (outcome instanceof Outcome.Read read) {
                                reads.add(new Read(
                                        key,
                                        invoked,
                                        cluster.time.now(),
                                        !read.siblings().isEmpty()));
                                if (read.siblings().isEmpty()) {
                                    assertThat(read.contextToken())
                                            .as("the context covers the expired value")
                                            .isNotEmpty();
                                }
                            }
                            cluster.time.after(cluster.random.nextInt(2_000_000), this::read);
                        }
                    });
            cluster.time.at(deadline + 10 * MILLIS, () -> {
                if (!ended[0]) {
                    ended[0] = true;
                    read();
                }
            });
        }

        private SimulatedCluster.SimulatedNode anyNode() {
            return cluster.nodes.get(cluster.random.nextInt(cluster.nodes.size()));
        }

        private void scheduleFault(SimulatedCluster.SimulatedNode node) {
            cluster.time.after(20 * MILLIS + cluster.random.nextInt(200_000_000), () -> {
                switch (cluster.random.nextInt(4)) {
                    case 0 -> {
                        node.crash();
                        cluster.time.after(cluster.random.nextInt(20_000_000), node::boot);
                    }
                    case 1 -> node.pausedUntil = cluster.time.now() + cluster.random.nextInt(30_000_000);
                    case 2 -> {
                        node.cutOff = true;
                        cluster.time.after(cluster.random.nextInt(40_000_000), () -> node.cutOff = false);
                    }
                    default -> node.clockOffsetMillis = cluster.random.nextInt(1_500);
                }
                cluster.time.after(100 * MILLIS, () -> scheduleFault(node));
            });
        }

        /** Returns the reads that found a key after an earlier, completed read had found it absent. */
        List<Read> resurrected() {
            return reads.stream()
                    .filter(Read::found)
                    .filter(late -> reads.stream()
                            .anyMatch(early ->
                                    early.key() == late.key() && !early.found() && early.completed() < late.invoked()))
                    .toList();
        }
    }
}
