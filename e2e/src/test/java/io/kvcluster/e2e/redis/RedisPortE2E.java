package io.kvcluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.e2e.production.CrashWatch;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.SocketAddressResolver;
import java.io.File;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis clients in the production configuration: restarts, a killed node, and clients that misbehave. */
@Scenario
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_KILL_9)
@Tag(Scenario.LENGTHY)
final class RedisPortE2E {
    private static final int CONNECTIONS = 10_000;

    private final Target target;

    RedisPortE2E(Target target) {
        this.target = target;
    }

    /** Like a Service, it leads each connection to a ready pod. */
    private static final class AnyReadyPod extends SocketAddressResolver {
        private final Cluster cluster;
        volatile String chosen = "";

        AnyReadyPod(Cluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public SocketAddress resolve(RedisURI uri) {
            Pod pod =
                    cluster.pods().stream().filter(Cluster::isReady).findFirst().orElseThrow();
            chosen = pod.getMetadata().getName();
            return cluster.target().reach(pod).resp();
        }
    }

    @Test
    void pipelinedIncrementsCountExactlyAndNoAcknowledgedWriteIsLost(@TempDir Path directory) throws Exception {
        try (Production production = new Production(target, directory)) {
            Cluster cluster = production.create(
                    "redis", production.spec(Production.MEMORY).with("partitions", 16));
            Credentials admin = cluster.admin().orElseThrow();
            AnyReadyPod service = new AnyReadyPod(cluster);
            ClientResources resources =
                    ClientResources.builder().socketAddressResolver(service).build();
            try (CrashWatch crashes = new CrashWatch(cluster);
                    RedisClient lettuce = RedisClient.create(resources)) {
                File ca = Files.writeString(
                                directory.resolve("ca.crt"), admin.files().get(Credentials.CA))
                        .toFile();
                lettuce.setOptions(ClientOptions.builder()
                        .sslOptions(SslOptions.builder()
                                .jdkSslProvider()
                                .trustManager(ca)
                                .build())
                        .build());
                RedisAsyncCommands<String, String> redis = lettuce.connect(RedisURI.builder()
                                .withHost("redis")
                                .withSsl(true)
                                .withVerifyPeer(SslVerifyMode.CA)
                                .withPassword(
                                        admin.token().orElseThrow().reveal().toCharArray())
                                .build())
                        .async();
                assertThat(cluster.pods())
                        .allSatisfy(pod -> assertThat(
                                        pod.getSpec().getContainers().getFirst().getPorts())
                                .anyMatch(port -> port.getName().equals("redis")));
                assertThat(target.client()
                                .services()
                                .inNamespace(target.namespace())
                                .withName("redis")
                                .get()
                                .getSpec()
                                .getPorts())
                        .anyMatch(port -> port.getPort() == PodAddress.RESP_PORT);

                Map<String, String> before = cluster.incarnations();
                count(redis, "restart", () -> {
                    cluster.patchSpec("{\"resp\":{\"allowFlushAll\":true}}");
                    cluster.awaitStatus(
                            "restarted",
                            Duration.ofMinutes(15),
                            _ -> Collections.disjoint(
                                    before.values(), cluster.incarnations().values()));
                    cluster.awaitSettled();
                });
                count(redis, "kill", () -> crashes.kill(cluster, otherThan(service.chosen, cluster)));

                IntStream.range(0, 20)
                        .forEach(i -> redis.setnx("session/" + i, "first")
                                .toCompletableFuture()
                                .join());
                List<CompletableFuture<String>> sets = during(
                        () -> crashes.kill(cluster, otherThan(service.chosen, cluster)),
                        i -> redis.setex("session/" + i % 40, 600, "value " + i).toCompletableFuture());
                assertThat(sets.stream().map(CompletableFuture::join)).containsOnly("OK");

                // The client resends what its killed node has not acknowledged, so these writes are idempotent.
                List<CompletableFuture<String>> writes = during(
                        () -> crashes.kill(cluster, service.chosen),
                        i -> redis.set("written/" + i, "value " + i).toCompletableFuture());
                List<Integer> acknowledged = IntStream.range(0, writes.size())
                        .filter(i -> writes.get(i)
                                .handle((reply, _) -> reply != null)
                                .join())
                        .boxed()
                        .toList();
                assertThat(acknowledged.size()).isGreaterThan(writes.size() / 2);
                for (List<Integer> part : Lists.partition(acknowledged, 100)) {
                    assertThat(part.stream().map(i -> redis.get("written/" + i).toCompletableFuture()).toList().stream()
                                    .map(CompletableFuture::join))
                            .isEqualTo(part.stream().map(i -> "value " + i).toList());
                }
                System.out.println("e2e redis: " + acknowledged.size() + " of " + writes.size()
                        + " writes were acknowledged and found");
                assertThat(crashes.crashes()).isEmpty();
            } finally {
                resources.shutdown().get();
            }
        }
    }

    private static String otherThan(String pod, Cluster cluster) {
        return cluster.podNames().stream()
                .filter(each -> !each.equals(pod))
                .findFirst()
                .orElseThrow();
    }

    private static void count(RedisAsyncCommands<String, String> redis, String key, Runnable fault) throws Exception {
        // After a reconnect, Lettuce may resend commands behind newer ones. The replies arrive in the order of sending.
        List<Long> arrived = Collections.synchronizedList(new ArrayList<>());
        List<CompletableFuture<Long>> replies = during(
                fault, _ -> redis.incr(key).toCompletableFuture().whenComplete((count, _) -> arrived.add(count)));
        long reordered = IntStream.range(0, replies.size())
                .filter(i -> replies.get(i).join() != i + 1)
                .count();
        assertThat(arrived)
                .isEqualTo(LongStream.rangeClosed(1, replies.size()).boxed().toList());
        assertThat(redis.get(key).get()).isEqualTo("" + replies.size());
        System.out.println("e2e redis: " + replies.size() + " increments counted exactly across a " + key
                + "; the client reordered " + reordered);
    }

    /** Sends two commands every 10 ms, without waiting for their replies, until the fault has ended. */
    private static <T> List<CompletableFuture<T>> during(Runnable fault, IntFunction<CompletableFuture<T>> command) {
        List<CompletableFuture<T>> replies = Collections.synchronizedList(new ArrayList<>());
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(
                    () -> IntStream.range(0, 2).forEach(_ -> replies.add(command.apply(replies.size()))),
                    0,
                    10,
                    TimeUnit.MILLISECONDS);
            await().until(() -> replies.size() > 100);
            fault.run();
        }
        return replies;
    }

    @Test
    void aSmallPodServesOthersWhileClientsMisbehave(@TempDir Path directory) throws Exception {
        List<RespClient> idle = new ArrayList<>();
        try (Production production = new Production(target, directory)) {
            Cluster cluster = production.create(
                    "abused",
                    production.spec(Production.MEMORY).without("security").with("partitions", 16));
            NodeClient node = cluster.nodes().getFirst();
            InetSocketAddress address = node.address().resp();
            try (CrashWatch crashes = new CrashWatch(cluster);
                    RespClient other = new RespClient(address)) {
                other.call("SET", "large", "x".repeat(1 << 20));
                while (idle.size() < CONNECTIONS - 1) {
                    idle.add(new RespClient(address));
                    assertThat(idle.getLast().call("PING").text()).isEqualTo("PONG");
                }
                assertThat(node.metrics().named("kvstore_resp_connections")).containsExactly((double) CONNECTIONS);
                try (RespClient surplus = new RespClient(address)) {
                    assertThat(surplus.call("PING").text()).startsWith("ERR max number of clients");
                }

                for (RespClient neverReads : idle.subList(0, 100)) {
                    neverReads.send(Collections.nCopies(200, List.of("GET", "large")));
                }
                List<String> scripts = List.of(
                        "while true do end", "local t = {} while true do t[#t + 1] = ('x'):rep(99999) .. #t end");
                for (int i = 100; i < 140; i++) {
                    idle.get(i).send(Collections.nCopies(5, List.of("EVAL", scripts.get(i % 2), "1", "script" + i)));
                }
                long slowestNanos = 0;
                int count = 0;
                for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30); System.nanoTime() < end; ) {
                    long start = System.nanoTime();
                    assertThat(other.call("INCR", "served").text()).isEqualTo("" + ++count);
                    slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
                }
                System.out.println(
                        "e2e redis: " + count + " increments in 30 s beside misbehaving clients; the slowest took "
                                + slowestNanos / 1_000_000 + " ms");

                idle.forEach(RespClient::close);
                await().atMost(target.patience()).untilAsserted(() -> {
                    assertThat(other.call("STRLEN", "large").text()).isEqualTo("1048576");
                    assertThat(other.call("EVAL", "return 1", "1", "script100").text())
                            .isEqualTo("1");
                    assertThat(node.metrics().named("kvstore_resp_connections")).containsExactly(1.0);
                });
                assertThat(crashes.crashes()).isEmpty();
            }
        } finally {
            idle.forEach(RespClient::close);
        }
    }
}
