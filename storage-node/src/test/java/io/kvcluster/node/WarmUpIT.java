package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.node.warmup.ScratchNode;
import io.kvcluster.node.warmup.WarmUp;
import io.kvcluster.node.warmup.WarmUpRun;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warm-up of complete nodes, with its real workload. */
@Tag("tier2")
class WarmUpIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("user");
    private static final Optional<RedisSettings> REDIS = Optional.of(new RedisSettings(true, false, false, true));

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final MemoryBudget memory = new MemoryBudget(200 << 20, 64 << 20, SystemEnvironment.systemClock());
    private final List<WeakReference<NodeCore>> scratchNodes = new CopyOnWriteArrayList<>();
    private final List<Path> scratchDirectories = new CopyOnWriteArrayList<>();
    private ThreeNodes nodes;

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
        http.close();
    }

    @Test
    void aRestartedNodeIsAReplicaAtOnceAndTakesClientsWhenItIsWarm() throws Exception {
        startWithData();
        nodes.stop(0);
        nodes.set("KV_WARM_UP_SECONDS", "600");
        nodes.start(0);

        await().untilAsserted(() -> assertThat(fetch(0, "/health/ready").body()).contains("warming up"));
        assertThat(fetch(0, "/health/ready").statusCode()).isEqualTo(503);
        assertThat(fetch(0, "/health/live").statusCode()).isEqualTo(200);
        put(1);
        assertThat(nodes.status(0).getWarmingUp()).isTrue();
        assertThat(fetch(0, "/metrics").body()).contains("kvstore_warming_up 1.0");

        awaitResult(0, "warm");
        assertThat(nodes.status(0).getWarmingUp()).isFalse();
        assertThat(nodes.status(0).getKeys()).isOne();
        assertThat(nodes.status(0).getHealth().getUsesRaft()).isFalse();
        var _ = nodes.kv(0).get(GetRequest.newBuilder().setKey(KEY).build());
        assertThat(fetch(0, "/metrics").body().lines())
                .filteredOn(line -> line.startsWith("kvstore_operations_total") && !line.endsWith(" 0.0"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("operation=\"get\"")
                .endsWith(" 1.0");
        assertThat(nodes.kv(0).findKeys(FindKeysRequest.getDefaultInstance()).getKeysList())
                .containsExactly(KEY);
    }

    /** In this warm JVM, the node is linked with its peers long before their next heartbeat. */
    @Test
    void aNodeThatRestartsQuicklyWaitsForTheHeartbeatsOfItsPeers() throws Exception {
        startWithData();
        nodes.set("KV_WARM_UP_SECONDS", "600");
        for (int restart = 0; restart < 4; restart++) {
            nodes.stop(0);
            try (CapturedLog log = new CapturedLog(WarmUp.class.getName(), Level.INFO)) {
                nodes.start(0);
                await().until(() -> log.messages().stream().anyMatch(line -> !line.contains("result=stopped")));
                assertThat(log.messages()).noneMatch(line -> line.contains("result=outage"));
            }
        }
    }

    @Test
    void theWarmUpEndsWhenTheLastServingMemberStops() throws Exception {
        startWithData();
        nodes.set("KV_WARM_UP_SECONDS", "600");
        for (int node : List.of(0, 1)) {
            nodes.stop(node);
            nodes.start(node);
            await().untilAsserted(() ->
                    assertThat(fetch(node, "/health/ready").body()).contains("warming up"));
        }

        nodes.stop(2);

        await().until(() -> Stream.of(0, 1).anyMatch(node -> endedWith(node, "outage")));
        assertThat(nodes.kv(0)
                        .get(GetRequest.newBuilder()
                                .setKey(KEY)
                                .setConsistency(Consistency.QUORUM)
                                .build())
                        .getValue())
                .isEqualTo(KEY);
    }

    /** No other member takes clients, so the nodes stop without a drain. */
    @Test
    void aNodeThatStopsDuringItsWarmUpEndsTheWorkloadFirst() throws Exception {
        nodes = new ThreeNodes(directory, "127.43.51", Map.of("KV_WARM_UP_SECONDS", "600"));
        nodes.startAll();
        nodes.pushFirstRing("LastWriterWins");
        await().until(() -> threadNames().filter("warm-up"::equals).count() == 3);

        for (int node = 0; node < 3; node++) {
            nodes.stop(node);
            assertThat(threadNames().filter("warm-up"::equals)).hasSize(2 - node);
        }
    }

    @Test
    void aClusterWithDataDoesNotWarmUpAfterAllNodesWereDown() throws Exception {
        startWithData();
        nodes.close();
        nodes.set("KV_WARM_UP_SECONDS", "600");

        try (CapturedLog log = new CapturedLog(WarmUp.class.getName(), Level.INFO)) {
            nodes.startAll();

            await().until(() -> !log.messages().isEmpty());
            assertThat(log.messages().getFirst()).contains("result=outage");
        }
    }

    @Test
    void aNewClusterWarmsUpUntilItsLimitAlthoughAClientWrites() throws Exception {
        nodes = new ThreeNodes(directory, "127.43.51", Map.of("KV_WARM_UP_SECONDS", "2"));
        nodes.startAll();
        nodes.pushFirstRing("LastWriterWins");
        put(0);

        await().until(() -> Stream.of(0, 1, 2).anyMatch(node -> endedWith(node, "time-limit")));
        for (int node = 0; node < 3; node++) {
            assertThat(endedWith(node, "outage")).isFalse();
        }
    }

    @Test
    void aProtectedWorkloadLogsNothingAndLeavesNothingBehind() {
        SecurityVolume volume = TestVolumes.volume(
                TestVolumes.newCa(),
                PeerTlsStage.STRICT,
                ClientAuthMode.PERMISSIVE,
                AccessRule.newBuilder()
                        .setServiceAccount("shop/web")
                        .addAllow(Permission.READ)
                        .build());
        try (CapturedLog audit = new CapturedLog("audit", Level.INFO);
                CapturedLog log = new CapturedLog(Node.class.getName(), Level.INFO)) {
            WarmUpRun run = run(Optional.of(volume), (_, _) -> {});
            assertThat(memory.account(MemoryUse.WARM_UP).used()).isEqualTo(WarmUpRun.MEMORY_BYTES);

            await().until(run::isDone);

            assertThat(run.failure()).isNull();
            assertThat(audit.messages()).isEmpty();
            assertThat(log.messages()).isEmpty();
        }
        assertNothingIsLeft();
    }

    @Test
    void aScratchNodeThatHaltsEndsOnlyTheWorkload() {
        WarmUpRun run = run(Optional.empty(), (index, member) -> {
            if (index == 2) {
                member.node().core().loops().getFirst().post(() -> {
                    throw new IllegalStateException("planted");
                });
            }
        });

        await().until(run::isDone);

        assertThat(run.failure()).hasMessage("planted");
        assertNothingIsLeft();
    }

    @Test
    void aCancelledWorkloadLeavesNothingBehind() {
        WarmUpRun run = run(Optional.empty(), (_, _) -> {});
        await().until(() -> scratchNodes.size() >= 3);

        run.cancel();

        await().until(run::isDone);
        assertThat(run.failure()).isNull();
        assertNothingIsLeft();
    }

    @Test
    void anInterruptDoesNotEndTheRemovalOfTheScratchNodes() {
        WarmUpRun run = run(Optional.empty(), (index, member) -> {
            if (index == 2) {
                member.discard();
                Thread.currentThread().interrupt();
                throw new IOException("planted");
            }
        });

        await().until(run::isDone);

        assertNothingIsLeft();
    }

    private interface AfterStart {
        void run(int index, ScratchMember member) throws Exception;
    }

    private WarmUpRun run(Optional<SecurityVolume> volume, AfterStart afterStart) {
        ScratchNode.Starter real = ScratchMember.starter(2, REDIS);
        ScratchNode.Starter observed = (index, path, security, failed) -> {
            ScratchMember member = (ScratchMember) real.start(index, path, security, failed);
            scratchDirectories.add(path.getParent());
            scratchNodes.add(new WeakReference<>(member.node().core()));
            afterStart.run(index, member);
            return member;
        };
        return WarmUpRun.start(directory.toString(), observed, volume, REDIS, memory, Duration.ofMinutes(10));
    }

    private void assertNothingIsLeft() {
        assertThat(memory.account(MemoryUse.WARM_UP).used()).isZero();
        assertThat(scratchDirectories).hasSizeGreaterThanOrEqualTo(3).noneMatch(Files::exists);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(threadNames().filter(name -> name.startsWith("warm-up")))
                        .isEmpty());
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            System.gc();
            assertThat(scratchNodes).allMatch(node -> node.get() == null);
        });
    }

    private static Stream<String> threadNames() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName);
    }

    private void startWithData() throws Exception {
        nodes = new ThreeNodes(directory, "127.43.51");
        nodes.startAll();
        nodes.pushFirstRing("LastWriterWins");
        put(0);
    }

    /** Level all needs every replica. */
    private void put(int node) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(KEY)
                .setConsistency(Consistency.ALL)
                .build();
        await().until(() -> nodes.kv(node).put(put).getVersion() != 0);
    }

    private void awaitResult(int node, String result) {
        await().until(() -> fetch(node, "/health/ready").statusCode() == 200);
        assertThat(endedWith(node, result)).isTrue();
    }

    private boolean endedWith(int node, String result) {
        return fetch(node, "/metrics").body().contains("kvstore_warm_ups_total{result=\"" + result + "\"} 1.0");
    }

    private HttpResponse<String> fetch(int node, String path) {
        try {
            return http.send(
                    HttpRequest.newBuilder(URI.create("http://" + nodes.address(node) + ":8080" + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(3)).ignoreExceptions();
    }
}
