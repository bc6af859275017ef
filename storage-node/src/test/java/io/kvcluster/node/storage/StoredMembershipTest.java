package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.log.SmallFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredMembershipTest {
    @TempDir
    Path directory;

    @Test
    void returnsPartitionCountOnlyAfterStoreJoinedCluster() throws Exception {
        FileDisk disk = new FileDisk(directory);
        assertThat(StoredMembership.of(disk).map(StoredMembership::partitions)).isEmpty();
        StoreFile file = new StoreFile(SmallFile.FORMAT, "00000000000000aa", "", "00000000000000bb", 64);
        SmallFile.write(disk, StoreFiles.STORE, file);
        assertThat(StoredMembership.of(disk).map(StoredMembership::partitions))
                .as("a store that never joined a cluster accepts any partition count")
                .isEmpty();
        SmallFile.write(disk, StoreFiles.STORE, file.withCluster("11111111-2222-4333-8444-555555555555"));
        assertThat(StoredMembership.of(disk).map(StoredMembership::partitions)).hasValue(64);
    }
}
