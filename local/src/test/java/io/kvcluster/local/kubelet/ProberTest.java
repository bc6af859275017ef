package io.kvcluster.local.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ProberTest {
    /** This module cannot depend on the storage node. */
    @Test
    void theMessageOfAWarmUpIsTheNodes() {
        assertThat(Path.of("../storage-node/src/main/java/io/kvcluster/node/NodeHealth.java"))
                .content()
                .contains('"' + Prober.WARMING_UP + '"');
    }
}
