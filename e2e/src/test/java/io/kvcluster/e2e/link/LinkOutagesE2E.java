package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.Replication;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both clusters accept writes while the link fails, nodes are killed and members are added and removed. */
@Scenario
@Tag(Scenario.LINK)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_PROXY)
@Tag(Ability.NEEDS_KILL_9)
final class LinkOutagesE2E {
    private static final Duration ROUND_TRIP = Duration.ofMillis(10);
    private static final Duration COLLECTION_LIMIT = Duration.ofMinutes(8);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(5);
    private static final int WRITES_PER_PHASE = 100;

    private final Target target;
    private final List<LinkWorkload.Writers> asynchronous = new ArrayList<>();
    private final List<LinkWorkload.Writers> synchronous = new ArrayList<>();

    LinkOutagesE2E(Target target) {
        this.target = target;
    }

    @Test
    void keysConvergeNoDeleteIsUndoneAndTombstonesAreCollected() {
        try (Regions regions = Regions.proxied(target, ROUND_TRIP)) {
            Spec spec = Spec.of(target).with("partitions", 16);
            regions.create(spec, spec, List.of(Regions.MULTI_WRITER_PREFIX));
            List<LinkWrite> history;
            try (LinkWorkload workload = new LinkWorkload(target)) {
                startClients(regions, workload);
                injectFaults(regions);
                history = workload.stop();
                assertThat(workload.rejections()).contains("LINK_DOWN");
            }
            regions.awaitInSync();
            Map<String, Stored> converged = awaitConvergence(regions, history);

            Instant start = Instant.now();
            long tombstones = awaitCollection(regions);
            assertThat(Stored.in(regions.east())).as("east after collection").isEqualTo(converged);
            assertThat(Stored.in(regions.west())).as("west after collection").isEqualTo(converged);
            Results.of("link-outages", target)
                    .with(
                            "acknowledged",
                            history.stream().filter(LinkWrite::isAcknowledged).count())
                    .with(
                            "unknown",
                            history.stream()
                                    .filter(write -> !write.isAcknowledged())
                                    .count())
                    .with("keys", converged.size())
                    .with("tombstones", tombstones)
                    .with(
                            "collectionSeconds",
                            Duration.between(start, Instant.now()).toSeconds())
                    .publish();
        }
    }

    private void startClients(Regions regions, LinkWorkload workload) {
        asynchronous.add(workload.start(regions.east(), "orders/", Replication.ASYNC));
        asynchronous.add(workload.start(regions.east(), Regions.MULTI_WRITER_PREFIX, Replication.ASYNC));
        asynchronous.add(workload.start(regions.west(), Regions.MULTI_WRITER_PREFIX, Replication.ASYNC));
        synchronous.add(workload.start(regions.east(), "orders/", Replication.SYNC));
        synchronous.add(workload.start(regions.west(), Regions.MULTI_WRITER_PREFIX, Replication.SYNC));
        awaitWrites(synchronous);
    }

    private void injectFaults(Regions regions) {
        Cluster east = regions.east();
        Cluster west = regions.west();
        duringOutage(regions, TcpProxy.Outage.RESET, () -> kill(east, 0));
        duringOutage(regions, TcpProxy.Outage.DROP, () -> kill(west, 1));
        // The link recovers while partitions move.
        duringOutage(regions, TcpProxy.Outage.STALL, () -> east.patchSpec("{\"replicas\": 4}"));
        east.awaitSettled();
        duringOutage(regions, TcpProxy.Outage.RESET, () -> scale(west, 4));
        kill(east, 1);
        kill(west, 0);
        duringOutage(regions, TcpProxy.Outage.DROP, () -> scale(east, 3));
        scale(west, 3);
        awaitWrites(synchronous);
    }

    /** Asynchronous writes must continue during the outage, and synchronous ones must resume after it. */
    private void duringOutage(Regions regions, TcpProxy.Outage outage, Runnable fault) {
        List<Cluster> clusters = List.of(regions.east(), regions.west());
        clusters.forEach(cluster -> regions.proxyTo(cluster).cut(outage));
        clusters.forEach(cluster -> Regions.awaitLinked(cluster, "Disconnected"));
        awaitWrites(asynchronous);
        fault.run();
        clusters.forEach(cluster -> regions.proxyTo(cluster).restore());
        awaitWrites(synchronous);
    }

    private static void awaitWrites(List<LinkWorkload.Writers> groups) {
        groups.forEach(writers -> writers.awaitWrites(WRITES_PER_PHASE));
    }

    private static void kill(Cluster cluster, int index) {
        String pod = cluster.podNames().get(index);
        String incarnation = cluster.incarnations().get(pod);
        assertThat(cluster.target().kill9(pod)).as("%s was killed", pod).isTrue();
        await(pod + " restarts")
                .atMost(cluster.target().patience())
                .until(() -> !Objects.equals(incarnation, cluster.incarnations().get(pod)));
        cluster.awaitSettled();
    }

    private static void scale(Cluster cluster, int replicas) {
        cluster.patchSpec("{\"replicas\": " + replicas + "}");
        cluster.awaitSettled();
    }

    private Map<String, Stored> awaitConvergence(Regions regions, List<LinkWrite> history) {
        await("the clusters converge")
                .atMost(target.patience())
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(Stored.in(regions.west())).isEqualTo(Stored.in(regions.east())));
        Shell.CommandResult verified = regions.verify();
        assertThat(verified.code()).as("%s", verified).isZero();
        Map<String, Stored> contents = Stored.in(regions.west());
        assertThat(ContentsChecker.violations(history, _ -> true, contents)).isEmpty();
        return contents;
    }

    /**
     * Returns the number of tombstones before collection. Each cluster's watermark waits for the other's floor, so both need several
     * repair sessions. They would otherwise run only every 10 minutes.
     */
    private static long awaitCollection(Regions regions) {
        List<Cluster> clusters = List.of(regions.east(), regions.west());
        List<Long> before = clusters.stream().map(LinkOutagesE2E::tombstones).toList();
        assertThat(before).as("tombstones before collection").doesNotContain(0L);
        await("tombstones are collected")
                .atMost(COLLECTION_LIMIT)
                .pollInterval(REPAIR_INTERVAL)
                .untilAsserted(() -> {
                    clusters.forEach(cluster -> new Shell(Release.current(), Regions.servers(cluster))
                            .runSuccessfully("repair", "--no-wait"));
                    assertThat(clusters.stream().map(LinkOutagesE2E::tombstones))
                            .as("tombstones in east and west")
                            .containsOnly(0L);
                });
        return before.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the largest count of any node. */
    private static long tombstones(Cluster cluster) {
        return (long) BenchNodes.greatest(cluster.nodes(), "kvstore_tombstones");
    }
}
