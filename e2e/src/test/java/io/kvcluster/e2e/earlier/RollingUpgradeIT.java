package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.node.archive.DirectoryArchive;
import io.kvcluster.node.backup.PointSearch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades the nodes of the previous release one at a time, under load from the clients of both releases. */
@Tag(Scenario.TIER_2)
@Tag(Scenario.UPGRADE)
final class RollingUpgradeIT {
    private static final int REQUESTS_PER_STAGE = 60;
    private static final int COUNTERS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private final AtomicBoolean stopped = new AtomicBoolean();

    @TempDir
    private Path folder;

    private Release previous;
    private Members members;
    private RingOperator operator;

    @BeforeEach
    void startThePreviousReleaseWithBackups() throws Exception {
        previous = Release.of(Release.PREVIOUS, folder);
        members = new Members(folder);
        members.environment.put(
                "KV_BACKUP_DIR",
                Files.createDirectory(folder.resolve("archive")).toString());
        members.startAll(previous);
        operator = new RingOperator(members);
        operator.firstRing();
        members.awaitAllUp();
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopped.set(true);
        members.close();
    }

    @Test
    void noOperationFailsOrAppliesTwiceAndOnlyAnUnfinishedUpgradeCanBeReverted() throws Exception {
        TrafficPlan strongPlan = new TrafficPlan(
                        "strong", 6, 60, Duration.ofMillis(50), Level.STRONG, Duration.ofSeconds(5), 50, 5)
                .withCompareAndSet(30);
        try (ReleasedClient old = releasedClient();
                Traffic quorum = Traffic.start(members.connect(), TrafficPlan.steady("quorum"));
                Traffic strong = Traffic.start(members.connect(), strongPlan)) {
            // Each transfer is repeated through another node, and so is one of the previous stage.
            Caller transfers = new Caller(number -> {
                send(members, number, number);
                assertIsReplayed(members, number, number + 1);
                assertIsReplayed(members, Math.max(0, number - REQUESTS_PER_STAGE), number + 2);
            });
            Caller oldClient =
                    new Caller(number -> writeAndRead(old, number, number % 2 == 0 ? Level.STRONG : Level.QUORUM));
            List<Caller> callers = List.of(transfers, oldClient);

            restart(0, Release.current(), callers);
            restart(0, previous, callers);
            upgrade(callers, () -> {});
            await("the partitions share a Raft log").atMost(PATIENCE).until(operator::shareLogs);
            callers.forEach(Caller::awaitMore);

            stopped.set(true);
            int sent = transfers.finish();
            assertThat(sum(members, "from/")).isEqualTo(-sent);
            assertThat(sum(members, "to/")).isEqualTo(sent);
            int operations = sent + 2 * oldClient.finish();
            for (Traffic traffic : List.of(quorum, strong)) {
                TrafficReport report = traffic.stop();
                assertThat(report.failures()).isEmpty();
                assertThat(HistoryChecker.linearizable()
                                .check(report.history())
                                .verdicts()
                                .values())
                        .isNotEmpty()
                        .allMatch(verdict -> verdict.holds());
                operations += report.acknowledged();
            }
            System.out.printf("e2e upgrade: none of %d operations failed%n", operations);
        }
        assertCommandsWork(previous);
        assertCommandsWork(Release.kvOnCurrentClient(Release.PREVIOUS, Files.createDirectory(folder.resolve("kv"))));
        members.assertRunningWithoutErrors();

        assertThat(members.restartExpectingExit(2, previous)).contains("NEWER_FORMAT", "version 5");
        members.start(2, Release.current());
        members.awaitAllUp();
    }

    @Test
    void aLeaderlessClusterWithBackupsStartsNoRaftGroup() throws Exception {
        try (ReleasedClient old = releasedClient()) {
            Caller writer = new Caller(number -> writeAndRead(old, number, Level.QUORUM));

            upgrade(List.of(writer), () -> {
                long now = System.currentTimeMillis();
                await("the archive is current")
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(500))
                        .until(
                                () -> new PointSearch(
                                                new DirectoryArchive(folder.resolve("archive")), operator.clusterId())
                                        .newest(now),
                                Optional::isPresent);
                assertThat(IntStream.range(0, Members.COUNT))
                        .noneMatch(member -> operator.status(member).getHealth().getUsesRaft());
            });

            stopped.set(true);
            writer.finish();
        }
        members.assertRunningWithoutErrors();
    }

    @Test
    @Tag(Scenario.LENGTHY)
    void theReleasedClientFollowsAForcedRecovery() throws Exception {
        upgrade(List.of(), () -> {});
        try (ReleasedClient old = releasedClient()) {
            writeAndRead(old, 0, Level.ALL);
            for (int member : List.of(1, 2)) {
                members.loseDisk(member);
                members.start(member, Release.current());
            }
            operator.forceRecovery();
            await("the cluster is rebuilt").atMost(PATIENCE).until(() -> operator.step(Members.COUNT));
            members.awaitAllUp();

            assertThat(old.get("key-0", Level.STRONG)).isEqualTo("value-0");
            await("the client uses the current ring").atMost(PATIENCE).until(() -> old.ringEpoch() == operator.epoch());
        }
    }

    private void upgrade(List<Caller> callers, Runnable check) throws Exception {
        for (int member = 0; member < Members.COUNT; member++) {
            restart(member, Release.current(), callers);
            check.run();
        }
        operator.raiseLevel();
        callers.forEach(Caller::awaitMore);
        check.run();
    }

    private void restart(int member, Release release, List<Caller> callers) throws Exception {
        callers.forEach(Caller::awaitMore);
        members.restartWith(member, release);
    }

    private ReleasedClient releasedClient() throws ReflectiveOperationException {
        return new ReleasedClient(
                previous,
                members.nodes().stream().map(node -> node.address().grpc()).toList());
    }

    private static void writeAndRead(ReleasedClient client, int number, Level level) {
        String key = "key-" + number % 40;
        assertDoesNotThrow(() -> client.put(key, "value-" + number, level));
        assertThat(assertDoesNotThrow(() -> client.get(key, level))).isEqualTo("value-" + number);
    }

    private void assertCommandsWork(Release release) throws IOException {
        Shell kv = new Shell(release, members.servers());
        Path export = Files.createTempDirectory(folder, "export").resolve("all.jsonl");
        kv.runSuccessfully("put", "program/key", "value", "--if-version", "0");
        assertThat(kv.runSuccessfully("get", "--prefix", "program/").out()).contains("program/key");
        kv.runSuccessfully("export", export.toString());
        assertThat(export).content().contains("program/key", "key-0");
        kv.runSuccessfully("delete", "program/key");
        assertThat(kv.runSuccessfully("status").out()).contains("3 of 3");
        assertThat(kv.runSuccessfully("mapping", "key-0").out()).contains("member-0");
        kv.runSuccessfully("ring");
    }

    /** Sends requests with the numbers 0, 1, 2 and so on, one at a time. */
    private final class Caller {
        private final AtomicInteger completed = new AtomicInteger();
        private final CompletableFuture<Void> running;

        Caller(IntConsumer request) {
            running = CompletableFuture.runAsync(
                    () -> {
                        while (!stopped.get()) {
                            request.accept(completed.get());
                            completed.incrementAndGet();
                        }
                    },
                    Thread.ofPlatform().daemon()::start);
        }

        void awaitMore() {
            int wanted = completed.get() + REQUESTS_PER_STAGE;
            await().atMost(PATIENCE).until(() -> completed.get() >= wanted || running.isDone());
            running.getNow(null);
        }

        int finish() {
            running.join();
            return completed.get();
        }
    }

    private static void assertIsReplayed(Members members, int number, int firstNode) {
        NodeClient.Response response = send(members, number, firstNode);
        assertThat(response.json().path("replayed").asBoolean())
                .as("request %d: %s", number, response)
                .isTrue();
    }

    /** Tries the nodes in turn until the transfer has a result. */
    private static NodeClient.Response send(Members members, int number, int firstNode) {
        String transfer = """
                {"operations":[{"type":"INCREMENT","key":"from/%d","by":-1},{"type":"INCREMENT","key":"to/%1$d"}]}""".formatted(number % COUNTERS);
        AtomicInteger node = new AtomicInteger(firstNode);
        return await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(
                        () -> members.node(node.getAndIncrement() % Members.COUNT)
                                .sendOnce("transfer-" + number, "POST", "/txn", transfer),
                        response -> response.status() == 200);
    }

    private static int sum(Members members, String prefix) {
        int sum = 0;
        for (int counter = 0; counter < COUNTERS; counter++) {
            sum += Integer.parseInt(
                    members.node(0).get(prefix + counter, "consistency=strong").value());
        }
        return sum;
    }
}
