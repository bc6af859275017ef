package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.kvcluster.client.Replication;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Rollout;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Installation;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades two linked clusters of the previous release one at a time, each with its operator, and restores a backup of that release. */
@Scenario
@Tag(Scenario.LINK)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_HELM)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_EARLIER_IMAGES)
@Tag(Scenario.UPGRADE)
final class LinkUpgradeE2E {
    private static final int WRITES_PER_PHASE = 100;

    private final Target target;

    LinkUpgradeE2E(Target target) {
        this.target = target;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noAcknowledgedWriteIsLost(boolean secondaryFirst, @TempDir Path directory) throws Exception {
        Installation earlier = Installation.earlier(directory);
        try (Target first = target.openNamespace("-east-" + secondaryFirst, earlier);
                Target second = target.openNamespace("-west-" + secondaryFirst, earlier);
                Bucket bucket = new Bucket(first, directory);
                Backups backups = new Backups(first, bucket.location())) {
            Cluster east = backups.cluster("east");
            Cluster west = new Cluster(second, "west");
            Map<String, Stored> atBackup;
            Map<String, Stored> latest;
            try (Regions regions = new Regions(east, west)) {
                Spec spec = Spec.of(first)
                        .without(Spec.WARM_UP)
                        .with("partitions", 16)
                        .with("image", earlier.nodeImage());
                regions.create(backups.archiving(spec), spec, List.of(Regions.MULTI_WRITER_PREFIX));
                try (LinkWorkload workload = new LinkWorkload(target)) {
                    workload.start(east, "earlier/", Replication.SYNC).awaitWrites(WRITES_PER_PHASE);
                    workload.stop();
                }
                backups.backUp(east, "earlier");
                atBackup = Stored.in(east);

                List<LinkWrite> history = upgrade(regions, secondaryFirst ? List.of(west, east) : List.of(east, west));

                await("the clusters are equal")
                        .atMost(target.patience())
                        .until(() -> Stored.in(east).equals(Stored.in(west)));
                latest = Stored.in(west);
                assertThat(latest).containsAllEntriesOf(atBackup);
                assertThat(ContentsChecker.violations(
                                history, _ -> true, Maps.filterKeys(latest, key -> !atBackup.containsKey(key))))
                        .isEmpty();
                Production.awaitArchived(east, target.patience());
            }
            assertThat(restore(backups, east, Map.of("backup", "earlier"))).isEqualTo(atBackup);
            assertThat(restore(backups, east, Map.of())).isEqualTo(latest);
        }
    }

    private List<LinkWrite> upgrade(Regions regions, List<Cluster> order) {
        try (LinkWorkload workload = new LinkWorkload(target)) {
            List<LinkWorkload.Writers> writers = List.of(
                    workload.start(regions.east(), "orders/", Replication.SYNC),
                    workload.start(regions.west(), Regions.MULTI_WRITER_PREFIX, Replication.ASYNC));
            for (Cluster cluster : order) {
                cluster.target().upgradeOperator(Installation.current());
                cluster.limitWarmUp();
                Rollout.setImage(cluster, Installation.current().nodeImage());
                regions.awaitInSync();
                writers.forEach(each -> each.awaitWrites(WRITES_PER_PHASE));
            }
            List<LinkWrite> history = workload.stop();
            Results.of("link-upgrade-" + order.getFirst().name() + "-first", target)
                    .with("writes", history.size())
                    .with(
                            "acknowledgedWrites",
                            history.stream().filter(LinkWrite::isAcknowledged).count())
                    .with("rejections", workload.rejections())
                    .publish();
            return history;
        }
    }

    private static Map<String, Stored> restore(Backups backups, Cluster source, Map<String, Object> point) {
        Cluster restored =
                backups.create("restored", backups.restoring(Backups.oneMember(source.target()), source, point));
        restored.awaitAvailable();
        Map<String, Stored> contents = Stored.in(restored);
        backups.destroy(restored);
        return contents;
    }
}
