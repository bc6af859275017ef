package io.kvcluster.operator.cluster;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import java.util.List;
import java.util.TreeMap;

/** Reports pods that reject requests because of clock skew. The operator cannot correct a clock. */
final class ClockSkew {
    private ClockSkew() {}

    static void plan(Observation observation, List<Wait> waits) {
        new TreeMap<>(observation.pods())
                .forEach(
                        (name, pod) -> pod.report()
                                .filter(report -> report.clockSkewed())
                                .ifPresent(
                                        report -> waits.add(
                                                new Wait(
                                                        Check.CLOCK_SKEW,
                                                        "Pod/" + name,
                                                        "the clock of " + name
                                                                + " differs by more than 2s from the majority of members; it rejects client requests with CLOCK_SKEW, but its replicas still serve",
                                                        "fix time synchronization on its Kubernetes node; the pod then recovers automatically"))));
    }
}
