package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KvClientConfigTest {
    @Test
    void usesOneNetworkThreadWithFewCpus() {
        assertThat(KvClientConfig.networkThreads(1)).isEqualTo(1);
        assertThat(KvClientConfig.networkThreads(2)).isEqualTo(1);
        assertThat(KvClientConfig.networkThreads(3)).isEqualTo(2);
        assertThat(KvClientConfig.networkThreads(64)).isEqualTo(2);
    }
}
