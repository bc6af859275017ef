package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerConfigTest {
    @Test
    void dependentIntervalsScaleWithSuspectAfter() {
        assertThat(PeerConfig.withSuspectAfter(Duration.ofSeconds(2))).isEqualTo(PeerConfig.defaults());
        PeerConfig hasty = PeerConfig.withSuspectAfter(Duration.ofMillis(500));
        assertThat(hasty.heartbeat()).isEqualTo(Duration.ofMillis(125));
        PeerConfig patient = PeerConfig.withSuspectAfter(Duration.ofMinutes(10));
        assertThat(patient.heartbeat()).isEqualTo(PeerConfig.defaults().heartbeat());
        assertThat(patient.silentAfter()).isGreaterThan(patient.suspectAfter());
    }
}
