package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Covers stopping and restarting a cluster with {@code spec.stopped}. */
class StopTest {
    private static final String ON = "{replicas: 4, partitions: 32}";
    private static final String OFF = "{replicas: 4, partitions: 32, stopped: true}";

    @Test
    void keepsRingAndVolumesAcrossALongStop() {
        ClusterSimulator stage = ClusterSimulator.settled(ON);
        Ring ring = stage.ring();
        stage.applySpec(OFF).run();
        assertThat(stage.pods()).isEmpty();
        assertThat(stage.world.all(PersistentVolumeClaim.class)).hasSize(4);
        assertThat(stage.status().phase()).isEqualTo("Stopped");
        stage.world.setTime(FakeKubernetes.NOW.plus(Duration.ofHours(10)));
        stage.reconcileTimes(2).applySpec(ON).run();
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.pods()).hasSize(4);
        assertThat(stage.ring().hash())
                .as("no member was replaced and no partition moved")
                .isEqualTo(ring.hash());
    }

    @Test
    void resumesMovesAfterAStop() {
        ClusterSimulator stage = ClusterSimulator.settled(ON)
                .applySpec("{replicas: 6, partitions: 32}")
                .reconcileTimes(6);
        assertThat(stage.ring().moving()).isNotEmpty();
        stage.applySpec("{replicas: 6, partitions: 32, stopped: true}").run();
        assertThat(stage.pods()).isEmpty();
        stage.applySpec("{replicas: 6, partitions: 32}").run();
        assertThat(stage.ring().members()).hasSize(6);
        assertThat(stage.status().phase()).isEqualTo("Ready");
    }
}
