package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.ForwardingDisk;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/** The store behaves like a persistent map for any sequence of operations and restarts, with either index type. */
class StoreTwinPropertyTest {
    private static final int KEYS = 12;

    sealed interface Step {
        record Put(int partition, int key, int bytes) implements Step {}

        /** Several appends issued together. The last one to each key wins. */
        record Burst(int partition, int key, int count) implements Step {}

        record Drop(int partition) implements Step {}

        /**
         * A delete that is collected immediately. The key is absent afterwards, but an index rebuild may restore its
         * tombstone.
         */
        record Collect(int partition, int key) implements Step {}

        /** A pause long enough for compaction to run. */
        record Wait(int seconds) implements Step {}

        record GracefulRestart() implements Step {}

        record Kill() implements Step {}

        record Compare(int page) implements Step {}
    }

    private static List<Step> steps(Inputs inputs) {
        return inputs.list(0, 60, () -> step(inputs));
    }

    private static Step step(Inputs inputs) {
        int partition = inputs.intBetween(0, SimulatedStore.PARTITIONS - 1);
        int key = inputs.intBetween(0, KEYS - 1);
        return switch (inputs.random().nextInt(25)) {
            case 0, 1, 2, 3 -> new Step.Burst(partition, key, inputs.intBetween(1, 20));
            case 4 -> new Step.Drop(partition);
            case 5, 6 -> new Step.Collect(partition, key);
            case 7, 8 -> new Step.Wait(inputs.intBetween(1, 5));
            case 9 -> new Step.GracefulRestart();
            case 10 -> new Step.Kill();
            case 11, 12 -> new Step.Compare(inputs.intBetween(1, 20));
            default -> new Step.Put(partition, key, inputs.intBetween(0, 6_000));
        };
    }

    @Property(tries = 150)
    @Tag("tier2")
    void matchesModelOnASimulatedDisk(Inputs inputs) throws Exception {
        List<Step> steps = steps(inputs);
        SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(steps.hashCode()));
        Run run = new Run(disk, SimulatedStore.SMALL_MEMTABLES, disk::onProcessExit);
        steps.forEach(run::step);
        run.compare(5);
    }

    @Property(tries = 8)
    void matchesModelOnARealDisk(Inputs inputs) throws Exception {
        List<Step> steps = steps(inputs);
        Path directory = Files.createTempDirectory("store-twin");
        try {
            NonLockingDisk disk = new NonLockingDisk(new FileDisk(directory));
            Run run = new Run(disk, IndexFactory.withHeap(32L << 20), () -> {});
            steps.forEach(run::step);
            run.compare(5);
        } finally {
            new FileDisk(directory).delete("");
        }
    }

    /**
     * A disk without locking. All restarts happen in one JVM, so the lock of a killed store would never be released.
     */
    private static final class NonLockingDisk extends ForwardingDisk {
        NonLockingDisk(FileDisk files) {
            super(files);
        }

        @Override
        public AutoCloseable lock(String name) {
            return () -> {};
        }
    }

    /** Applies each step to the store and to a map model. */
    private static final class Run {
        private final Disk disk;
        private final IndexFactory indexes;
        private final Runnable onProcessExit;
        private final List<TreeMap<Key, String>> model = new ArrayList<>();
        private final List<TreeMap<Key, String>> collected = new ArrayList<>();
        private SimulatedStore node;
        private int version;

        private Run(Disk disk, IndexFactory indexes, Runnable onProcessExit) throws StoreException {
            this.disk = disk;
            this.indexes = indexes;
            this.onProcessExit = onProcessExit;
            for (int i = 0; i < SimulatedStore.PARTITIONS; i++) {
                model.add(new TreeMap<>());
                collected.add(new TreeMap<>());
            }
            node = SimulatedStore.openReady(disk, indexes);
        }

        private void step(Step step) {
            try {
                switch (step) {
                    case Step.Put(int partition, int key, int bytes) -> put(partition, key, bytes);
                    case Step.Burst(int partition, int key, int count) -> burst(partition, key, count);
                    case Step.Drop(int partition) -> drop(partition);
                    case Step.Collect(int partition, int key) -> collect(partition, Key.of("key-" + key));
                    case Step.Wait(int seconds) -> node.environment.runFor(seconds * 1_000_000_000L);
                    case Step.GracefulRestart() -> {
                        node.close();
                        restart();
                        assertThat(node.store.recovery().clean()).isTrue();
                    }
                    case Step.Kill() -> restart();
                    case Step.Compare(int page) -> compare(page);
                }
            } catch (StoreException refused) {
                throw new AssertionError(refused);
            }
        }

        private void restart() throws StoreException {
            onProcessExit.run();
            node = SimulatedStore.openReady(disk, indexes);
        }

        private String nextValue(int bytes) {
            return "version " + ++version + "x".repeat(bytes);
        }

        private void put(int partition, int key, int bytes) {
            String value = nextValue(bytes);
            assertThat(node.append(partition, "key-" + key, value)).isInstanceOf(AppendResult.Durable.class);
            put(partition, Key.of("key-" + key), value);
        }

        private void put(int partition, Key key, String value) {
            model.get(partition).put(key, value);
            collected.get(partition).remove(key);
        }

        private void collect(int partition, Key key) {
            String tombstone = nextValue(0);
            assertThat(node.append(partition, key.toString(), tombstone)).isInstanceOf(AppendResult.Durable.class);
            boolean forgotten = node.await(partition, done -> {
                RecordStore.Lookup.Found found = (RecordStore.Lookup.Found) node.store.lookup(partition, key);
                done.accept(node.store.removeFromIndex(partition, key, found.at()));
            });
            assertThat(forgotten).isTrue();
            model.get(partition).remove(key);
            collected.get(partition).put(key, tombstone);
        }

        private void burst(int partition, int key, int count) {
            List<AppendResult> results = new ArrayList<>();
            node.runOnLoop(partition, () -> {
                for (int i = 0; i < count; i++) {
                    String value = nextValue(i);
                    Key each = Key.of("key-" + (key + i) % (KEYS / 2));
                    node.store.append(
                            partition, each, ("meta of " + value).getBytes(), value.getBytes(), 1, results::add);
                    put(partition, each, value);
                }
            });
            node.environment.runUntil(() -> results.size() == count);
            assertThat(results).allMatch(AppendResult.Durable.class::isInstance);
            assertThat(results.stream()
                            .map(r -> ((AppendResult.Durable) r).lsn())
                            .toList())
                    .isSorted();
        }

        private void drop(int partition) {
            assertThat(node.drop(partition)).isInstanceOf(AppendResult.Durable.class);
            model.get(partition).clear();
            collected.get(partition).clear();
        }

        private void compare(int page) {
            for (int partition = 0; partition < SimulatedStore.PARTITIONS; partition++) {
                TreeMap<Key, String> expected = model.get(partition);
                TreeMap<Key, String> gone = collected.get(partition);
                List<String> keys = new ArrayList<>(node.keys(partition, page));
                assertThat(keys).isSorted();
                keys.removeIf(key -> gone.containsKey(Key.of(key)));
                assertThat(keys)
                        .isEqualTo(expected.keySet().stream().map(Key::toString).toList());
                for (Key key : gone.keySet()) {
                    assertThat(node.value(partition, key.toString())).isIn("absent", gone.get(key));
                }
                for (Key key : expected.keySet()) {
                    assertThat(node.value(partition, key.toString())).isEqualTo(expected.get(key));
                }
                assertThat(node.value(partition, "never written")).isEqualTo("absent");
            }
        }
    }
}
