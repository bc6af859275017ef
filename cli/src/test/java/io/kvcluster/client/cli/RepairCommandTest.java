package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.proto.repair.RepairRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RepairCommandTest {
    private final FakeCluster cluster = FakeCluster.onLoopback(3);
    private final String server = "--server=" + cluster.seed(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void startsOnEveryNodeAndWaitsForCompletion() {
        Kv repair = Kv.run("repair", server);
        assertThat(repair.code()).as(repair.err()).isEqualTo(0);
        assertThat(repair.out())
                .contains("NODE     SESSIONS   KEYS   TRANSFERRED   IN SYNC AS OF")
                .contains("fake-2         32")
                .contains("3.1 KiB")
                .contains("16 partitions in ")
                .contains("all responding replicas are equal");
        assertThat(cluster.nodes())
                .allSatisfy(
                        node -> assertThat(node.repair.requests()).containsExactly(RepairRequest.getDefaultInstance()));
    }

    @Test
    void fullRepairOfSelectedPartitionsReportsScrubbedRecords() {
        JsonNode json = Kv.run("repair", server, "--full", "--partition=3,5", "-o", "json")
                .json();
        assertThat(json.path("complete").asBoolean()).isTrue();
        assertThat(json.path("partitions").asInt()).isEqualTo(2);
        assertThat(json.path("nodes")).hasSize(3);
        assertThat(json.path("nodes").get(0).path("recordsRead").asInt()).isEqualTo(20);
        assertThat(cluster.node(1).repair.requests())
                .containsExactly(RepairRequest.newBuilder()
                        .addPartitions(3)
                        .addPartitions(5)
                        .setFull(true)
                        .build());
    }

    @Test
    void aNodeThatIsDownIsNamedAndTheRestIsRepaired() {
        cluster.node(2).setReportedUp(false);
        Kv repair = Kv.run("repair", server);
        assertThat(repair.code()).isEqualTo(1);
        assertThat(repair.out()).contains("fake-1").doesNotContain("fake-2");
        assertThat(repair.err()).contains("fake-2 was skipped: it is down").contains("kv nodes");
        assertThat(cluster.node(2).repair.requests()).isEmpty();
    }

    @Test
    void reportsUnfinishedRepairAtTimeLimit() {
        cluster.node(1).repair.stall();
        Kv repair = Kv.run("repair", server, "--limit=1s");
        assertThat(repair.code()).isEqualTo(1);
        assertThat(repair.err())
                .contains("did not finish within 1s: 32 replica pairs remain")
                .contains("The repair continues in the background");
    }

    @Test
    void replicasThatDifferAreCounted() {
        cluster.node(1).repair.diverge();
        Kv repair = Kv.run("repair", server);
        assertThat(repair.code()).isEqualTo(0);
        assertThat(repair.out()).contains("the replicas of 16 partitions currently differ");
        assertThat(repair.err()).contains("kv repair --full");
    }

    @Test
    void startsWithoutWaitingAndCancels() {
        cluster.nodes().forEach(node -> node.repair.stall());
        Kv begun = Kv.run("repair", server, "--no-wait");
        assertThat(begun.code()).as(begun.err()).isEqualTo(0);
        assertThat(begun.out()).contains("started on 3 of 3 nodes");
        assertThat(Kv.run("status", server).out()).startsWith("fake is healthy").doesNotContain("repair");
        assertThat(Kv.run("status", server, "--details").out()).contains("96 pairs of replicas to compare");
        Kv cancelled = Kv.run("repair", server, "--cancel");
        assertThat(cancelled.out()).contains("cancelled on 3 of 3 nodes");
        assertThat(Kv.run("status", server, "--details").out()).contains("no replicas to compare");
    }

    @Test
    void cancelsOnlyTheGivenPartitions() {
        Kv cancelled = Kv.run("repair", server, "--cancel", "--partition=3,5");
        assertThat(cancelled.code()).as(cancelled.err()).isEqualTo(0);
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.repair.requests().getLast().getCancel()).isTrue();
            assertThat(node.repair.requests().getLast().getPartitionsList()).containsExactly(3, 5);
        });
        Kv invalid = Kv.run("repair", server, "--cancel", "--partition=99");
        assertThat(invalid.code()).isEqualTo(2);
        assertThat(invalid.err()).contains("0..15");
    }

    @Test
    void rejectsInvalidRequestsWithExplanation() {
        Kv partition = Kv.run("repair", server, "--partition=99");
        assertThat(partition.code()).isEqualTo(2);
        assertThat(partition.err()).contains("partitions names 99: 0..15 is allowed");
        Kv both = Kv.run("repair", server, "--cancel", "--full");
        assertThat(both.code()).isEqualTo(2);
        assertThat(both.err()).contains("--cancel cannot be combined with --full");
    }

    @Test
    void statusShowsDamageAndStalledRepairWithoutDetails() {
        long now = System.currentTimeMillis();
        cluster.node(0)
                .repair
                .edit(status -> status.setDirtyPairs(4).setExchangesFailed(9).setOldestExchangeEpochMillis(now));
        assertThat(Kv.run("status", server).out()).startsWith("fake is healthy");

        cluster.node(1)
                .repair
                .edit(status ->
                        status.setDirtyPairs(4).setExchangesFailed(9).setOldestExchangeEpochMillis(now - 7_200_000));
        cluster.node(2).repair.edit(status -> status.setDamagedRecords(2));
        Kv status = Kv.run("status", server);
        assertThat(status.code()).isZero();
        assertThat(status.out())
                .startsWith("fake is degraded")
                .contains("replicas of fake-1 have not been compared for over an hour", "2 records awaiting repair");
    }

    @Test
    void statusReportsRepairHintsAndTombstones() {
        Kv status = Kv.run("status", server, "--details");
        assertThat(status.out())
                .contains("repair       no replicas to compare; the first full round is in progress")
                .contains("9 hints pending")
                .contains("15 tombstones")
                .doesNotContain("scrub");
        JsonNode json = Kv.run("status", server, "-o", "json").json().path("repair");
        assertThat(json.path("hints").asInt()).isEqualTo(9);
        assertThat(json.path("silent")).isEmpty();
    }
}
