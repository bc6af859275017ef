package io.kvcluster.e2e.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BenchNodesTest {
    @Test
    void theGapsThatACollectionLeavesAreNotLive() {
        assertThat(BenchNodes.liveBytes("""
                 num     #instances         #bytes  class name (module)
                -------------------------------------------------------
                   1:         72793       19258008  [B (java.base@25.0.3)
                   2:          7903        6525800  [Ljdk.internal.vm.FillerElement; (java.base@25.0.3)
                   3:            10             80  jdk.internal.vm.FillerObject (java.base@25.0.3)
                Total         80706       25783888
                """)).isEqualTo(19_258_008);
    }
}
