package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.StoreException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** {@code removeFromIndex} removes a key only if the index still points to the collected record. */
class RemoveFromIndexTest {
    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));

    private static boolean removeFromIndex(SimulatedStore node, String key, Location at) {
        return node.await(0, done -> done.accept(node.store.removeFromIndex(0, Key.of(key), at)));
    }

    private static Location locationOf(SimulatedStore node, String key) {
        return ((Lookup.Found) node.lookup(0, Key.of(key))).at();
    }

    @Test
    void removesKeyAndUpdatesKeyCount() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "a", "1");
        node.append(0, "b", "2");

        assertThat(removeFromIndex(node, "a", locationOf(node, "a"))).isTrue();

        assertThat(node.value(0, "a")).isEqualTo("absent");
        assertThat(node.keys(0, 10)).containsExactly("b");
        assertThat((long) node.<Long>await(0, done -> done.accept(node.store.keyCount(0))))
                .isEqualTo(1);
        node.close();
        disk.onProcessExit();
        SimulatedStore again = SimulatedStore.openReady(disk);
        assertThat(again.value(0, "b")).isEqualTo("2");
    }

    @Test
    void keepsKeyWhoseRecordWasReplaced() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "a", "1");
        Location old = locationOf(node, "a");
        node.append(0, "a", "2");

        assertThat(removeFromIndex(node, "a", old)).isFalse();
        assertThat(removeFromIndex(node, "never written", old)).isFalse();
        assertThat(node.value(0, "a")).isEqualTo("2");
    }

    @Test
    void rebuildRestoresAtMostTheRemovedTombstone() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "a", "old");
        node.append(0, "a", "tombstone");
        removeFromIndex(node, "a", locationOf(node, "a"));
        disk.onProcessExit();

        assertThat(SimulatedStore.openReady(disk).value(0, "a")).isIn("tombstone", "absent");
    }
}
