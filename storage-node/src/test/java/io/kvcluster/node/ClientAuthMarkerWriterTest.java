package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.seams.SimulatedEnvironment;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.node.storage.ClientAuthMarker;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.StoreConfig;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientAuthMarkerWriterTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final CertificateAuthority ca = TestVolumes.newCa();
    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(3));
    private final SimulatedEnvironment environment = new SimulatedEnvironment(1, disk, "boot");
    private final Loop loop = environment.newLoop("loop", 1_000);
    private final Store store = Store.open(
            StoreConfig.of(4, new Durability.Fsync(), 1 << 20).forDiskSize(64 << 20),
            environment,
            IndexFactory.of(4 << 10, 64 << 20),
            new Loop[] {loop},
            StoreListener.NONE);

    ClientAuthMarkerWriterTest() throws StoreException {
        environment.runFor(SECOND);
    }

    private SecurityVolume volume(ClientAuthMode mode) {
        return TestVolumes.volume(ca, PeerTlsStage.STRICT, mode);
    }

    private NodeSecurity follow(ClientAuthMode mode) {
        NodeSecurity security = NodeSecurity.of(volume(mode));
        ClientAuthMarkerWriter.follow(security, store, loop);
        return security;
    }

    private boolean isMarkedLater() throws IOException {
        environment.runFor(2 * SECOND);
        return ClientAuthMarker.isSet(disk);
    }

    @Test
    void theMarkerFollowsTheMode() throws Exception {
        NodeSecurity security = follow(ClientAuthMode.REQUIRED);
        assertThat(isMarkedLater()).isTrue();

        security.adopt(volume(ClientAuthMode.PERMISSIVE));
        assertThat(isMarkedLater()).isFalse();
        security.adopt(volume(ClientAuthMode.REQUIRED));
        assertThat(isMarkedLater()).isTrue();
        security.adopt(volume(ClientAuthMode.DISABLED));
        assertThat(isMarkedLater()).isFalse();
    }

    @Test
    void aNodeWithoutAVolumeLeavesTheMarkerSet() throws Exception {
        store.saveClientAuthMarker(true);
        ClientAuthMarkerWriter.follow(NodeSecurity.none(), store, loop);
        assertThat(isMarkedLater()).isTrue();
    }

    @Test
    void aFullDiskDelaysTheMarkerButNotTheMode() throws Exception {
        NodeSecurity security = follow(ClientAuthMode.PERMISSIVE);
        disk.capacity(0);

        SecurityVolume required = volume(ClientAuthMode.REQUIRED);
        security.adopt(required);
        assertThat(security.current()).contains(required);
        assertThat(isMarkedLater()).isFalse();

        disk.capacity(Long.MAX_VALUE);
        assertThat(isMarkedLater()).isTrue();
    }

    @Test
    void aRetryWritesTheNewestMode() throws Exception {
        disk.capacity(0);
        NodeSecurity security = follow(ClientAuthMode.REQUIRED);
        assertThat(isMarkedLater()).isFalse();

        security.adopt(volume(ClientAuthMode.PERMISSIVE));
        disk.capacity(Long.MAX_VALUE);
        assertThat(isMarkedLater()).isFalse();
    }
}
