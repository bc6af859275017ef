package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import java.time.Duration;

/** Injects node faults and returns their intervals. */
record NodeFaults(Target target) {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    FaultInterval kill(String pod) {
        return FaultInterval.measure(
                "kill -9 " + pod, () -> assertThat(target.kill9(pod)).isTrue());
    }

    FaultInterval pause(String pod) {
        return FaultInterval.measure("pause " + pod, () -> {
            target.pause(pod);
            try {
                sleep(PAUSE);
            } finally {
                target.resume(pod);
            }
        });
    }

    /** Sleeps. Use it only for the duration of a fault or the gap between faults, never to wait for a condition. */
    static void sleep(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        await("time passes")
                .atMost(time.plusSeconds(10))
                .pollInterval(Cluster.POLL)
                .until(() -> System.nanoTime() >= end);
    }
}
