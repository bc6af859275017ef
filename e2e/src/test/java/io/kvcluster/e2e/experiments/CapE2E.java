package io.kvcluster.e2e.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Partition;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code make cap}: measures availability, stale reads, conflicts and recovery while one node is isolated. */
@Scenario
@Tag("experiment")
@Tag(Ability.NEEDS_PARTITION)
final class CapE2E {
    private static final Duration BEFORE = Duration.ofSeconds(2);
    private static final Duration CUT = Duration.ofSeconds(6);
    private static final Duration AFTER = Duration.ofSeconds(3);

    private final Target target;
    private final Cluster cluster;

    CapE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "cap");
    }

    @Test
    void eachConfigurationKeepsItsGuaranteesOnBothSides() throws InterruptedException {
        cluster.apply(Spec.of(target).with("partitions", 16));
        cluster.awaitSettled();
        String any = cluster.podNames().getLast();
        measure("one", any, "warm-up");
        List<CapResult> results = new ArrayList<>();
        results.add(measure("one", any, "leaderless, level one"));
        results.add(measure("quorum", any, "leaderless, level quorum"));
        results.add(measure("strong", any, "level strong"));
        cluster.patchSpec("{\"mode\": \"SingleLeader\", \"quorums\": {\"write\": 2}}");
        cluster.awaitSettled();
        String leader = cluster.awaitLeader();
        results.add(measure("quorum", leader, "single leader, write quorum 2"));

        ResultFolder folder = new ResultFolder();
        CapReport report = new CapReport(results);
        folder.write("cap.md", report.markdown());
        folder.write("cap.svg", CapPlot.of(results));
        folder.write("cap.html", report.html());
        CapResult available = results.getFirst();
        assertThat(available.percent(RequestSample.Side.ALONE, true, RequestSample.RequestResult.GIVEN))
                .isGreaterThan(90);
        assertThat(available.conflicts()).isPositive();
        for (CapResult consistent : results.subList(1, results.size())) {
            assertThat(consistent.conflicts()).as(consistent.name()).isZero();
            for (RequestSample.Side side : RequestSample.Side.values()) {
                assertThat(consistent.percent(side, false, RequestSample.RequestResult.STALE))
                        .as(consistent.name())
                        .isZero();
            }
            assertThat(consistent.percent(RequestSample.Side.OTHERS, true, RequestSample.RequestResult.GIVEN))
                    .as(consistent.name())
                    .isGreaterThan(50);
        }
        cluster.delete();
    }

    private CapResult measure(String level, String alone, String name) throws InterruptedException {
        List<NodeClient> others = cluster.nodes().stream()
                .filter(node -> !node.name().equals(alone))
                .toList();
        double cutSeconds;
        List<RequestSample> asked;
        try (PartitionedClients sides =
                new PartitionedClients(name.replaceAll("\\W+", "-"), level, cluster.node(alone), others)) {
            Thread.sleep(BEFORE);
            target.partition(alone, Partition.BOTH_WAYS);
            try {
                sides.markPartitionStart();
                Thread.sleep(CUT);
            } finally {
                target.heal(alone);
            }
            cutSeconds = sides.seconds();
            Thread.sleep(AFTER);
            sides.close();
            asked = sides.samples();
        }
        cluster.awaitSettled();
        return new CapResult(name, asked, cutSeconds);
    }
}
