package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.log.SmallFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ClientAuthMarkerTest {
    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(3));

    @Test
    void clearingTheMarkerRestoresTheFile() throws Exception {
        assertThat(ClientAuthMarker.isSet(disk)).isFalse();
        SimulatedStore node = SimulatedStore.openReady(disk);
        byte[] original = disk.content(StoreFiles.STORE);

        node.store.saveClientAuthMarker(true);
        assertThat(ClientAuthMarker.isSet(disk)).isTrue();

        node.store.saveClientAuthMarker(false);
        assertThat(ClientAuthMarker.isSet(disk)).isFalse();
        assertThat(disk.content(StoreFiles.STORE)).isEqualTo(original);
    }

    @Test
    void theMarkerSurvivesJoiningAClusterAndAPowerCut() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.store.saveClientAuthMarker(true);
        node.store.adoptCluster("c-1");
        node.append(0, "a", "1");

        SimulatedDisk after = disk.afterPowerCut();
        assertThat(StoredMembership.of(after).map(StoredMembership::partitions)).hasValue(SimulatedStore.PARTITIONS);
        SimulatedStore restarted = SimulatedStore.openReady(after);
        assertThat(ClientAuthMarker.isSet(after)).isTrue();
        assertThat(restarted.value(0, "a")).isEqualTo("1");

        restarted.store.saveClientAuthMarker(false);
        assertThat(StoreFiles.readStore(after).map(StoreFile::clusterId)).contains("c-1");
    }

    @Test
    void theMarkerSurvivesAChangeOfThePartitionCount() throws Exception {
        SimulatedStore.openReady(disk).close();
        StoreFile file = StoreFiles.readStore(disk).orElseThrow();
        SmallFile.write(
                disk,
                StoreFiles.STORE,
                new StoreFile(1, file.storeId(), "", file.secret(), 8).withClientAuthRequired(true));

        SimulatedStore.openReady(disk).close();

        assertThat(StoreFiles.readStore(disk)).contains(file.withClientAuthRequired(true));
    }

    @Test
    void aMarkedStoreCanBeRetired() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.store.saveClientAuthMarker(true);
        node.close();

        Store.retire(disk);

        assertThat(Store.retired(disk)).containsExactly(node.store.identity().storeIdText());
    }

    @Test
    void aWriteThatFailsAfterReplacingTheFileIsCorrectedByTheNextCall() throws Exception {
        AtomicBoolean failing = new AtomicBoolean();
        Disk faulty = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    if (method.getName().equals("syncDirectory") && failing.getAndSet(false)) {
                        throw new IOException("planted");
                    }
                    return method.invoke(disk, arguments);
                });
        Store store = SimulatedStore.openReady(faulty).store;
        store.saveClientAuthMarker(true);

        failing.set(true);
        assertThatThrownBy(() -> store.saveClientAuthMarker(false)).hasMessage("planted");
        assertThat(ClientAuthMarker.isSet(disk)).isFalse();

        store.saveClientAuthMarker(true);
        assertThat(ClientAuthMarker.isSet(disk)).isTrue();
    }
}
