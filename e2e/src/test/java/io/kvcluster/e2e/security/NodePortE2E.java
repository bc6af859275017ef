package io.kvcluster.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.kvcluster.client.Address;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.Level;
import io.kvcluster.client.LockOutcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients outside the pod network use a protected cluster through its node ports. */
@Scenario
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_NODE_PORT)
final class NodePortE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(5 * Settings.slowness());
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(TIMEOUT);
    private static final Duration PACE = Duration.ofMillis(50);

    private final Target target;
    private final Map<String, Future<Long>> callers = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean stopped;

    @TempDir
    Path directory;

    private interface Step {
        /** @param round counts from 1 */
        void run(long round) throws Exception;
    }

    NodePortE2E(Target target) {
        this.target = target;
    }

    @Test
    void noClientFailsDuringARollingRestart() throws Exception {
        Cluster cluster = new Cluster(target, "exposed");
        cluster.apply(Spec.of(target)
                .with("partitions", 16)
                .with("resp", Map.of())
                .with("service", Map.of("type", "NodePort"))
                .requiringAuthentication(List.of()));
        cluster.awaitSettled();
        String host = Settings.text("nodePortHost").orElseThrow();
        Map<String, Integer> ports = nodePorts(cluster);
        Address grpc = new Address(host, ports.get("grpc"));
        InetSocketAddress redis = new InetSocketAddress(host, ports.get("redis"));
        Credentials admin = cluster.admin().orElseThrow();
        Path credentials = CredentialsFiles.write(admin, directory.resolve("credentials"));
        List<String> connection =
                List.of("--server=" + grpc, "--credentials=" + credentials, "--timeout=" + TIMEOUT.toSeconds() + "s");

        try (BlockedPodNetwork network = new BlockedPodNetwork();
                KvClient client = KvClient.connect(KvClientConfig.of(grpc).withCredentials(credentials))) {
            await("the node port leads to the cluster")
                    .atMost(target.patience())
                    .until(() -> client.put(bytes("first"), bytes("1"), QUORUM) instanceof WriteOutcome.Applied);
            runEveryCommand(connection);
            try (Watch watch = client.watch(WatchOptions.key(bytes("quorum")).within(TIMEOUT));
                    KvLock lock = ((LockOutcome.Acquired) client.lock(bytes("lock"), TIMEOUT.multipliedBy(3))).lock()) {
                repeat("quorum", round -> writeAndRead(client, "quorum", round, QUORUM));
                repeat("strong", round -> writeAndRead(client, "strong", round, QUORUM.at(Level.STRONG)));
                repeat("increment", round -> increment(client, round));
                repeat("watch", _ -> watch.next(PACE));
                repeat("kv", round -> runCommands(connection, round));
                AtomicReference<RespClient> resp = new AtomicReference<>(new RespClient(redis, Optional.of(admin)));
                repeat("redis", round -> incrementOverRedis(resp, redis, admin, round));

                restart(cluster);

                stopped = true;
                Results results = Results.of("node-port", target);
                for (Map.Entry<String, Future<Long>> caller : callers.entrySet()) {
                    long rounds = caller.getValue().get();
                    assertThat(rounds).as(caller.getKey()).isGreaterThan(1);
                    results = results.with(caller.getKey() + "Rounds", rounds);
                }
                results.publish();
                resp.get().close();
                assertThat(lock.isHeld()).isTrue();
                writeAndRead(client, "quorum", -1, QUORUM);
                await("the watch sees the last write")
                        .atMost(target.patience())
                        .until(() -> watch.next(PACE).orElse(null) instanceof WatchEvent.Put put
                                && put.value().equals(bytes("-1")));
            } finally {
                stopped = true;
                threads.shutdownNow();
            }
            assertThat(client.unconnected()).containsOnlyKeys(cluster.podNames());
            assertThat(network.blockedHosts()).hasSizeGreaterThanOrEqualTo(3);
        }
        assertThat(nodePorts(cluster)).isEqualTo(ports);
        cluster.delete();
    }

    private Map<String, Integer> nodePorts(Cluster cluster) {
        return target
                .client()
                .services()
                .inNamespace(target.namespace())
                .withName(cluster.name())
                .require()
                .getSpec()
                .getPorts()
                .stream()
                .collect(Collectors.toMap(ServicePort::getName, ServicePort::getNodePort));
    }

    private void restart(Cluster cluster) {
        Map<String, String> before = cluster.incarnations();
        cluster.patchSpec("{\"podTemplate\": {\"metadata\": {\"annotations\": {\"example.com/round\": \"2\"}}}}");
        await("every pod is replaced")
                .atMost(target.patience().multipliedBy(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Collections.disjoint(cluster.incarnations().values(), before.values()));
        cluster.awaitSettled();
    }

    /** Repeats the step until the restart has ended, or until it fails. */
    private void repeat(String name, Step step) {
        callers.put(name, threads.submit(() -> {
            long rounds = 0;
            while (!stopped) {
                step.run(++rounds);
                LockSupport.parkNanos(PACE.toNanos());
            }
            return rounds;
        }));
    }

    private static void writeAndRead(KvClient client, String key, long round, RequestOptions options) {
        ByteString value = bytes(Long.toString(round));
        assertThat(client.put(bytes(key), value, options)).isInstanceOf(WriteOutcome.Applied.class);
        assertThat(client.get(bytes(key), options))
                .isInstanceOfSatisfying(
                        GetOutcome.Found.class,
                        found -> assertThat(found.value()).isEqualTo(value));
    }

    private static void increment(KvClient client, long round) {
        assertThat(client.increment(bytes("counter"), 1, RequestOptions.DEFAULT.within(TIMEOUT)))
                .isInstanceOfSatisfying(
                        TxnOutcome.Applied.class,
                        applied -> assertThat(applied.results().getFirst().value())
                                .isEqualTo(bytes(Long.toString(round))));
    }

    /** Like most Redis clients, it resends a command after the connection has ended without a reply. The count must stay exact. */
    private static void incrementOverRedis(
            AtomicReference<RespClient> connection, InetSocketAddress address, Credentials credentials, long round)
            throws IOException {
        RespClient.Reply reply;
        try {
            reply = connection.get().call("INCR", "redis-counter");
        } catch (EOFException drained) {
            connection
                    .getAndSet(new RespClient(address, Optional.of(credentials)))
                    .close();
            reply = connection.get().call("INCR", "redis-counter");
        }
        assertThat(reply).hasToString(":" + round);
    }

    private void runCommands(List<String> connection, long round) throws IOException {
        kv(connection, "put", "-c", "quorum", "cli", "round " + round);
        kv(connection, "status");
        Path export = directory.resolve("export-" + round + ".jsonl");
        kv(connection, "export", "--live", export.toString());
        assertThat(Files.readString(export)).contains("\"round " + round + "\"");
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }

    private void runEveryCommand(List<String> connection) throws IOException {
        String records = Files.writeString(directory.resolve("in.jsonl"), "{\"key\":\"p/1\",\"value\":\"one\"}\n")
                .toString();
        String acknowledged = directory.resolve("acknowledged.jsonl").toString();
        kv(connection, "import", records, "--acked", acknowledged);
        kv(connection, "repair");
        kv(connection, "verify", "--acked", acknowledged, "--replicas");
        kv(connection, "verify", "--equal");
        assertThat(kv(connection, "get", "--prefix", "p/")).contains("p/1\tone");
        assertThat(kv(connection, "watch", "--prefix", "p/", "--list", "--count=1"))
                .contains("put\tp/1\tone");
        Path txn = Files.writeString(
                directory.resolve("txn.json"),
                "{\"operations\":[{\"type\":\"PUT\",\"key\":\"p/2\",\"value\":\"two\"}]}");
        kv(connection, "txn", txn.toString());
        Path local = directory.resolve("local.jsonl");
        kv(connection, "export", "--consistency=local", local.toString());
        assertThat(Files.readString(local)).contains("p/1");
        assertThat(kv(connection, "delete", "--prefix", "p/")).contains("2 keys deleted");
        assertThat(kv(connection, "status")).startsWith("exposed is healthy");
    }

    private static String kv(List<String> connection, String... arguments) {
        StringWriter output = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments), connection.stream()).toArray(String[]::new);
        int code = KvMain.run(new PrintWriter(output), new PrintWriter(output), all);
        assertThat(code).as("kv %s: %s", List.of(arguments), output).isZero();
        return output.toString();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
