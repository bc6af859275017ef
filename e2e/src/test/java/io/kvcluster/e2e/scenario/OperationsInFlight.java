package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Asserts that a fault failed only the operations that were in flight when it was injected. */
final class OperationsInFlight {
    /** One for each client of {@link io.kvcluster.e2e.traffic.TrafficPlan#steady}. */
    private static final int MAX_IN_FLIGHT = 6;

    private OperationsInFlight() {}

    static void assertNothingElseFailed(TrafficReport report, FaultInterval fault) {
        assertNothingElseFailed(report, fault, List.of(), Duration.ZERO);
    }

    /**
     * Checks the loss of machines under a load that does not keep every member busy. A client notices that a member is silent
     * only once it has sent it a request. The detection time of each lost member therefore starts with its first failed operation.
     */
    static void assertNothingElseFailed(
            TrafficReport report, FaultInterval loss, List<String> lostAddresses, Duration detectionTime) {
        List<Operation> unexplained = new ArrayList<>(report.failuresBegunAfter(loss));
        for (String address : lostAddresses) {
            List<Operation> unanswered = report.failures().stream()
                    .filter(operation -> operation.outcome().toString().contains("no response from " + address + ":"))
                    .toList();
            long first =
                    unanswered.stream().mapToLong(Operation::invokedNanos).min().orElse(0);
            unanswered.stream()
                    .filter(operation -> operation.invokedNanos() - first < detectionTime.toNanos())
                    .forEach(unexplained::remove);
        }
        assertThat(report.failuresBegunBefore(loss))
                .hasSizeLessThanOrEqualTo(MAX_IN_FLIGHT)
                .as("operations that failed before the fault")
                .noneMatch(operation -> operation.completedNanos() < loss.fromNanos());
        assertThat(unexplained).isEmpty();
    }
}
