package io.kvcluster.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.RecoveryGap;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.RingRecord;
import io.kvcluster.proto.backup.ArchiveGap;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.ring.Recovery;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.RingJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Times are seconds since the first recovery point. The objective is 30 s, and each node lags by 5 s. */
class RecoveryWindowTest {
    private static final String SPEC = "{partitions: 8, backup: {s3: {bucket: backups}}}";
    private static final List<Integer> FIRST = List.of(0, 1, 2);
    private static final List<Integer> OTHERS = List.of(3, 4, 5, 6, 7);

    private final BackupFixture fixture = new BackupFixture(SPEC);
    private final FakeKubernetes world = fixture.world;

    /** The reports that the nodes send. A node without one is paused, and the operator keeps its last report. */
    private final Map<String, ArchiveStatus.Builder> reports = new HashMap<>();

    private final List<BackupStatus> writes = new ArrayList<>();
    private BackupStatus status = BackupStatus.EMPTY.withRetention(at(0), at(0), null);
    private RecoveryWindow window = new RecoveryWindow(status);
    private int seconds;

    RecoveryWindowTest() {
        resumeAll();
    }

    @Test
    void anIdleClusterIsWrittenOnceAMinute() {
        runUntil(100);
        writes.clear();
        runUntil(700);
        assertThat(writes).hasSize(10);
        assertThat(status.latestRecoveryTime()).isBetween(at(632), at(692));
        assertThat(window.end()).contains(Instant.parse(at(692)));
        assertThat(status.gaps()).isNull();
    }

    @Test
    void theEndIsThatOfTheMostDelayedNode() {
        reports.get("demo-1").setLagMillis(12_000);
        runUntil(100);
        assertThat(window.end()).contains(Instant.parse(at(85)));
        reports.get("demo-1").clearLagMillis();
        runUntil(200);
        assertThat(window.end()).as("a node of release 1.0.0").contains(Instant.parse(at(167)));
    }

    @Test
    void aPausedNodeNeitherMovesTheEndBackNorRemovesIt() {
        runUntil(100);
        writes.clear();
        reports.remove("demo-0");
        runUntil(104);
        assertThat(window.end()).as("its last report proves nothing later").contains(Instant.parse(at(92)));
        world.liveness("demo-0", Liveness.DOWN);
        runUntil(106);
        reports.put("demo-2", current(FIRST).setLagMillis(20_000));
        runUntil(108);
        reports.put("demo-2", current(FIRST));
        runUntil(144);
        resumeAll();
        reports.put("demo-0", ArchiveStatus.newBuilder().addAllSnapshotPending(FIRST));
        runUntil(162);
        resumeAll();
        runUntil(300);
        assertThat(writes)
                .extracting(BackupStatus::latestRecoveryTime)
                .doesNotContainNull()
                .isSorted()
                .contains(at(92), at(136));
        assertThat(status.gaps()).isNull();
    }

    @Test
    void theEndSurvivesAStopAndARestartOfTheOperator() {
        runUntil(100);
        stopAll();
        runUntil(102);
        assertThat(status.latestRecoveryTime()).isEqualTo(at(92));
        writes.clear();
        restartOperatorAt(500);
        runUntil(600);
        assertThat(writes).isEmpty();

        resumeAll();
        runUntil(620);
        assertThat(status.gaps()).containsExactly(interrupted(119, 605));
        assertThat(status.latestRecoveryTime()).isGreaterThanOrEqualTo(at(605));
    }

    @Test
    void reportsFromBeforeAStallProveNoRecoveryPoint() {
        runUntil(100);
        for (int lag = 7; lag < 30; lag += 2) {
            reports.get("demo-0").setLagMillis(lag * 1000L);
            runUntil(seconds + 2);
        }
        reports.put("demo-0", ArchiveStatus.newBuilder().addAllBehind(FIRST));
        runUntil(220);
        assertThat(status.latestRecoveryTime()).isEqualTo(at(92));
        resumeAll();
        runUntil(300);
        assertThat(status.gaps()).containsExactly(interrupted(119, 225));
    }

    @Test
    void gapsOfDifferentNodesAddUp() {
        runUntil(100);
        reports.get("demo-0").addGaps(gap(95, 120));
        reports.get("demo-1").addGaps(gap(115, 140));
        runUntil(130);
        assertThat(window.end()).contains(Instant.parse(at(95)));
        runUntil(160);
        assertThat(status.gaps()).containsExactly(interrupted(122, 140));
    }

    @Test
    void theTimeWithoutAnOperatorIsAGap() {
        runUntil(100);
        assertThat(status.latestRecoveryTime()).isEqualTo(at(66));
        restartOperatorAt(400);
        runUntil(420);
        assertThat(status.gaps()).containsExactly(new RecoveryGap(at(93), at(405), RecoveryGap.UNOBSERVED));
    }

    @Test
    void theTimeWithoutAReconciliationIsAGap() {
        runUntil(100);
        seconds = 200;
        runUntil(220);
        assertThat(status.gaps()).containsExactly(new RecoveryGap(at(119), at(205), RecoveryGap.UNOBSERVED));
    }

    @Test
    void theTimeBeforeTheFirstObservationIsAGap() {
        seconds = 1000;
        runUntil(1020);
        assertThat(status.gaps()).containsExactly(new RecoveryGap(at(27), at(1005), RecoveryGap.UNOBSERVED));
    }

    @Test
    void aNewClusterStartsWithoutAGap() {
        seconds = -10;
        reports.put("demo-0", ArchiveStatus.newBuilder().addAllSnapshotPending(FIRST));
        runUntil(26);
        resumeAll();
        runUntil(60);
        assertThat(status.latestRecoveryTime()).isNotNull();
        assertThat(status.gaps()).isNull();
    }

    @Test
    void aFullListMergesItsOldestGapsAndRetentionDropsThem() {
        runUntil(20);
        for (int i = 0; i < RecoveryWindow.MAX_GAPS + 2; i++) {
            seconds += 80;
            runUntil(seconds + 20);
        }
        assertThat(status.gaps())
                .hasSize(RecoveryWindow.MAX_GAPS)
                .startsWith(new RecoveryGap(at(39), at(305), RecoveryGap.UNOBSERVED));

        status = status.withRetention(at(3310), at(seconds), null);
        runUntil(seconds + 2);
        assertThat(status.gaps()).containsExactly(new RecoveryGap(at(3339), at(3405), RecoveryGap.UNOBSERVED));
    }

    @Test
    void aLongerRetentionDoesNotClaimTheTimesWhoseGapsWereDropped() {
        runUntil(100);
        status = status.withRetention(at(-1000), at(100), null);
        runUntil(102);
        assertThat(status.gaps()).containsExactly(new RecoveryGap(at(-973), at(0), RecoveryGap.UNOBSERVED));
    }

    @Test
    void theEndIsWithdrawnWhileTheArchiveMayHaveLostIt() {
        runUntil(100);
        stopAll();
        status = status.withRetention(null, at(100), null);
        runUntil(102);
        assertThat(status.latestRecoveryTime()).isNull();
        status = status.withRetention(at(101), at(102), null);
        runUntil(104);
        assertThat(status.latestRecoveryTime()).isNull();
        status = status.withRetention(at(0), at(104), null);
        runUntil(106);
        assertThat(status.latestRecoveryTime()).isEqualTo(at(92));
    }

    @Test
    void onlyANewHistoryLosesTheWindow() {
        runUntil(100);
        var ring = world.ring().table();
        assertKept(each -> each.withSpec(SPEC.replace("backups}", "backups, secretName: keys}, rpo: 1m")));
        assertLost(each -> each.withSpec(SPEC.replace("backups", "backups, prefix: other")));
        assertLost(each -> each.withSpec("{partitions: 8, backup: {volume: {claimName: backups}}}"));
        assertKept(each -> each.withSpec(SPEC));
        var recovered = ring.toBuilder()
                .setEpoch(2)
                .setPreviousHash(ring.getHash())
                .setRecovery(Recovery.newBuilder().setEpoch(2));
        recovered.getPartitionsBuilderList().forEach(partition -> partition.setChangedEpoch(2));
        assertLost(_ -> withRing(recovered));
        assertLost(_ -> withRing(ring.toBuilder().setClusterId(FakeKubernetes.CLUSTER_ID.replace('1', '9'))));
        assertKept(FakeKubernetes::withoutRingMap);
    }

    private FakeKubernetes withRing(RingTable.Builder table) {
        world.ringText(
                RingJson.write(table.setHash(RingJson.hash(table.build())).build()));
        assertThat(world.observe().record()).isInstanceOf(RingRecord.Written.class);
        return world;
    }

    private void assertKept(UnaryOperator<FakeKubernetes> change) {
        assertThat(History.storedStatus(change.apply(world).observe())).isEqualTo(status);
    }

    private void assertLost(UnaryOperator<FakeKubernetes> change) {
        assertThat(History.storedStatus(change.apply(world).observe())).isEqualTo(BackupStatus.EMPTY);
    }

    /** Reconciles every 2 s. */
    private void runUntil(int end) {
        while (seconds < end) {
            seconds += 2;
            Instant now = Instant.parse(at(seconds));
            reports.forEach((pod, report) -> world.edit(pod, node -> {
                node.archive = Optional.of(report.build());
                node.load = new NodeReport.Load(0, 0, 0, 0, 0, now.toEpochMilli());
            }));
            Observation observation = world.setTime(now).observe();
            BackupStatus next = window.update(observation, observation.spec().backup(), status);
            if (!next.equals(status)) {
                writes.add(next);
                status = next;
                world.withStatus(fixture.clusterStatus(next));
            }
        }
    }

    private void restartOperatorAt(int time) {
        seconds = time;
        window = new RecoveryWindow(History.storedStatus(world.observe()));
    }

    private void stopAll() {
        world.expectedPods().forEach(pod -> world.liveness(pod, Liveness.DOWN));
        reports.clear();
    }

    private void resumeAll() {
        world.expectedPods().forEach(pod -> world.liveness(pod, Liveness.UP));
        reports.putAll(Map.of("demo-0", current(FIRST), "demo-1", current(OTHERS), "demo-2", current(List.of())));
    }

    private static ArchiveStatus.Builder current(List<Integer> partitions) {
        return ArchiveStatus.newBuilder().addAllCurrent(partitions).setLagMillis(5_000);
    }

    private static ArchiveGap gap(int after, int before) {
        return ArchiveGap.newBuilder()
                .setAfterMillis(Instant.parse(at(after)).toEpochMilli())
                .setBeforeMillis(Instant.parse(at(before)).toEpochMilli())
                .build();
    }

    private static RecoveryGap interrupted(int from, int to) {
        return new RecoveryGap(at(from), at(to), RecoveryGap.INTERRUPTED);
    }

    private static String at(int seconds) {
        return FakeKubernetes.NOW.plusSeconds(seconds).toString();
    }
}
