package io.kvcluster.local.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoopbackNetworkTest {
    @TempDir
    Path folder;

    @Test
    void podKeepsAddressAcrossRestarts() throws Exception {
        Path file = folder.resolve("network.json");
        String address;
        try (LoopbackNetwork loopback = LoopbackNetwork.open(file, new Random(1))) {
            address = loopback.address("default", "p-0");
            assertThat(address).matches("127\\.\\d+\\.\\d+\\.2");
            assertThat(loopback.address("default", "p-1")).isNotEqualTo(address);
        }
        try (LoopbackNetwork loopback = LoopbackNetwork.open(file, new Random(2))) {
            assertThat(loopback.address("default", "p-0")).isEqualTo(address);
        }
    }

    @Test
    void twoClustersNeverShareANetwork() throws Exception {
        try (LoopbackNetwork one = LoopbackNetwork.open(folder.resolve("one.json"), new Random(1));
                LoopbackNetwork two = LoopbackNetwork.open(folder.resolve("two.json"), new Random(1))) {
            String first = one.address("default", "p");
            String second = two.address("default", "p");
            assertThat(first.substring(0, first.lastIndexOf('.')))
                    .isNotEqualTo(second.substring(0, second.lastIndexOf('.')));
        }
    }
}
