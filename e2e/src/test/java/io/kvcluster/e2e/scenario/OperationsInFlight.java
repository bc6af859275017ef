package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.TrafficReport;

/** Asserts that a fault failed only the operations that were in flight when it was injected. */
final class OperationsInFlight {
    /** One for each client of {@link io.kvcluster.e2e.traffic.TrafficPlan#steady}. */
    private static final int MAX_IN_FLIGHT = 6;

    private OperationsInFlight() {}

    static void assertNothingElseFailed(TrafficReport report, FaultInterval fault) {
        assertThat(report.failuresBegunBefore(fault)).hasSizeLessThanOrEqualTo(MAX_IN_FLIGHT);
        assertThat(report.failuresBegunAfter(fault)).isEmpty();
    }
}
