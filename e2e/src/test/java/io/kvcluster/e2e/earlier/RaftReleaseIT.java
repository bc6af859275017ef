package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.e2e.watch.HttpWatch;
import io.kvcluster.e2e.watch.Received;
import io.kvcluster.e2e.watch.WatchedKeys;
import io.kvcluster.history.HistoryChecker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compatibility with the first release that has Raft groups: its data, its nodes during a rolling upgrade, and its Java client. */
@Tag(Scenario.TIER_2)
@Tag(Scenario.UPGRADE)
final class RaftReleaseIT {
    private static final String RELEASE = "b0fcee6";
    private static final int KEYS = 24;
    private static final int OPERATIONS_PER_STAGE = 150;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String STRONG = "consistency=strong";
    private static final String QUORUM = "consistency=quorum";

    @TempDir
    private Path folder;

    private Release released;
    private Members members;
    private RingOperator operator;
    /** The value of each key; empty if it is deleted. */
    private final Map<String, String> expected = new TreeMap<>();

    @BeforeEach
    void startReleasedCluster() throws Exception {
        released = Release.of(RELEASE, folder);
        members = new Members(folder);
        operator = new RingOperator(members);
        startAll(released);
        operator.firstRing("LastWriterWins", Members.COUNT);
        members.awaitAllUp();
    }

    @AfterEach
    void stopCluster() throws InterruptedException {
        members.close();
    }

    @Test
    void aRollingUpgradeUnderLoadFailsNoOperation() throws Exception {
        TrafficPlan strongPlan = new TrafficPlan(
                        "upgrade-strong", 6, 60, Duration.ofMillis(50), Level.STRONG, Duration.ofSeconds(5), 50, 5)
                .withCompareAndSet(30);
        try (Traffic quorum = Traffic.start(members.connect(), TrafficPlan.steady("upgrade-quorum"));
                Traffic strong = Traffic.start(members.connect(), strongPlan)) {
            for (int member = 0; member < Members.COUNT; member++) {
                strong.awaitMore(OPERATIONS_PER_STAGE, PATIENCE);
                if (member > 0) {
                    assertWatchIsRefused(members.node(member - 1));
                }
                members.restartWith(member, Release.current());
            }
            assertWatchWorks(members.node(0));
            assertReleasedProgramWorks();
            strong.awaitMore(OPERATIONS_PER_STAGE, PATIENCE);
            for (Traffic traffic : List.of(quorum, strong)) {
                TrafficReport report = traffic.stop();
                assertThat(report.acknowledged()).isGreaterThan(OPERATIONS_PER_STAGE);
                assertThat(report.failures()).isEmpty();
                assertThat(HistoryChecker.linearizable()
                                .check(report.history())
                                .verdicts()
                                .values())
                        .allMatch(verdict -> verdict.holds());
            }
        }
        members.assertRunningWithoutErrors();
    }

    private void assertReleasedProgramWorks() throws Exception {
        Release program = Release.kvOnCurrentClient(ReleasedApiTest.RELEASE, folder);
        assertThat(program.classes().loadClass(KvClient.class.getName())).isSameAs(KvClient.class);
        assertThat(program.classes().loadClass(KvMain.class.getName())).isNotSameAs(KvMain.class);
        Shell kv = new Shell(program, members.servers());
        kv.runSuccessfully("put", "program/key", "value", "--if-version", "0");
        assertThat(kv.values("program/key")).containsExactly("value");
        assertThat(kv.runSuccessfully("get", "--prefix", "program/").out()).contains("program/key");
        kv.runSuccessfully("delete", "program/key");
        assertThat(kv.values("program/key")).isEmpty();
    }

    private static void assertWatchIsRefused(NodeClient upgraded) {
        try (HttpWatch watch = new HttpWatch(upgraded, "prefix=&list=true")) {
            NodeClient.Response refused = watch.awaitEnd();
            assertThat(refused.status()).as("%s", refused).isEqualTo(501);
            assertThat(refused.reason()).isEqualTo("NOT_BUILT");
        }
    }

    private void assertWatchWorks(NodeClient node) {
        try (KvClient client = members.connect()) {
            WatchedKeys keys = new WatchedKeys(client, "watched");
            Received listed = keys.put("listed", "value");
            try (HttpWatch watch = new HttpWatch(node, "list=true&prefix=" + keys.prefix())) {
                watch.awaitSynced(1);
                watch.awaitReceived(listed, keys.put("added", "value"));
            }
        }
    }

    /** One test, because the second half needs the cluster that the first half leaves, and starting nodes takes most of the time. */
    @Test
    @Tag(Scenario.LENGTHY)
    void itsDataOpensAndItsClientWorksAfterAForcedRecovery() throws Exception {
        String version = leaveRaftEntriesOnDisk();

        startAll(Release.current());
        members.awaitAllUp();
        assertThat(readAll(members.node(2), STRONG)).isEqualTo(expected);
        put(members.node(2), "seat", "bob", "if-version=" + version);
        for (NodeClient node : members.nodes()) {
            await(node.name() + " holds every key")
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(readAll(node, "consistency=local")).isEqualTo(expected));
        }
        members.assertRunningWithoutErrors();

        List<Address> seeds =
                members.nodes().stream().map(node -> node.address().grpc()).toList();
        try (ReleasedClient connectedBefore = new ReleasedClient(released, seeds)) {
            assertWorks(connectedBefore, "before");
            recoverFromMemberZero();
            assertWorks(connectedBefore, "after");
        }
        try (ReleasedClient connectedAfter = new ReleasedClient(released, seeds)) {
            assertWorks(connectedAfter, "new connection");
        }
    }

    /**
     * Member 2 misses the last writes, so the others retain those Raft entries for it. They are killed right after the last acknowledgement,
     * when the latest entries are not applied yet.
     *
     * @return the version of the key "seat"
     */
    private String leaveRaftEntriesOnDisk() throws InterruptedException {
        NodeClient node = members.node(0);
        for (int i = 0; i < KEYS; i++) {
            put(node, "quorum/" + i, "value", QUORUM);
            put(node, "strong/" + i, "value", STRONG);
            put(node, "overwritten/" + i, "first", STRONG);
            put(node, "deleted/" + i, "value", STRONG);
        }
        members.stop(2);
        String version = put(node, "seat", "ada", "if-version=0");
        for (int i = 0; i < KEYS; i++) {
            NodeClient.Response deleted = node.delete("deleted/" + i, STRONG);
            assertThat(deleted.status()).as("%s", deleted).isEqualTo(200);
            expected.put("deleted/" + i, "");
            put(node, "overwritten/" + i, "second", STRONG);
        }
        members.kill9(0);
        members.kill9(1);
        return version;
    }

    private void recoverFromMemberZero() throws IOException, InterruptedException {
        members.loseDisk(1);
        members.loseDisk(2);
        members.start(1, Release.current());
        members.start(2, Release.current());
        operator.forceRecovery();
        await("the cluster is rebuilt").atMost(PATIENCE).until(() -> operator.step(Members.COUNT));
        members.awaitAllUp();
    }

    private void assertWorks(ReleasedClient client, String stage) throws ReflectiveOperationException {
        for (Map.Entry<String, String> entry : expected.entrySet()) {
            assertThat(client.get(entry.getKey(), Level.STRONG))
                    .as("%s: %s", stage, entry.getKey())
                    .isEqualTo(entry.getValue());
        }
        for (Level level : List.of(Level.EVENTUAL, Level.QUORUM, Level.ALL, Level.STRONG)) {
            client.put("client/" + level.label(), stage, level);
            assertThat(client.get("client/" + level.label(), level)).isEqualTo(stage);
        }
        await(stage + ": the client uses the current ring")
                .atMost(PATIENCE)
                .until(() -> client.ringEpoch() == operator.epoch());
    }

    private void startAll(Release release) throws IOException {
        for (int member = 0; member < Members.COUNT; member++) {
            members.start(member, release);
        }
    }

    private String put(NodeClient node, String key, String value, String parameters) {
        NodeClient.Response answer = node.put(key, value, parameters);
        assertThat(answer.status()).as("put %s: %s", key, answer).isEqualTo(200);
        expected.put(key, value);
        return answer.json().path("version").asText();
    }

    private Map<String, String> readAll(NodeClient node, String parameters) {
        Map<String, String> values = new TreeMap<>();
        for (String key : expected.keySet()) {
            NodeClient.Response answer = node.get(key, parameters);
            assertThat(answer.status()).as("get %s: %s", key, answer).isIn(200, 404);
            values.put(key, answer.value());
        }
        return values;
    }
}
