package io.kvcluster.e2e.restart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.local.proxy.Forwarder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Three etcd processes on loopback addresses, behind a forwarder that acts as their Service. */
final class Etcd implements Store, AutoCloseable {
    private static final String PROGRAM = Settings.text("etcd").orElse("etcd");
    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String VALUE = base64(Caller.VALUE);

    private final Path directory;
    private final List<String> hosts;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final Set<String> ready = ConcurrentHashMap.newKeySet();
    private final Forwarder service;
    private Duration timeUntilReady = Duration.ZERO;

    Etcd(Path directory) throws IOException {
        this.directory = directory;
        String subnet = "127.98." + ThreadLocalRandom.current().nextInt(1, 255);
        this.hosts = List.of(subnet + ".1", subnet + ".2", subnet + ".3");
        this.service = Forwarder.start(
                0,
                () -> ready.stream()
                        .map(host -> new InetSocketAddress(host, CLIENT_PORT))
                        .toList());
    }

    /** Returns the name and the version, such as "etcd 3.6.4". */
    static String version() throws IOException {
        try {
            Process process = new ProcessBuilder(PROGRAM, "--version").start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return output.lines().findFirst().orElse(PROGRAM).replace(" Version:", "");
        } catch (IOException e) {
            throw new IOException(
                    "cannot run " + PROGRAM + ": install etcd-server, set e2e.etcd, or omit the part etcd", e);
        }
    }

    void start() throws IOException {
        long start = System.nanoTime();
        for (String host : hosts) {
            launch(host);
        }
        hosts.forEach(this::awaitReady);
        timeUntilReady = Duration.ofNanos(System.nanoTime() - start);
    }

    private void launch(String host) throws IOException {
        String cluster =
                hosts.stream().map(each -> each + "=" + url(each, PEER_PORT)).collect(Collectors.joining(","));
        processes.put(
                host,
                new ProcessBuilder(
                                PROGRAM,
                                "--name=" + host,
                                "--data-dir=" + directory.resolve(host),
                                "--listen-client-urls=" + url(host, CLIENT_PORT),
                                "--advertise-client-urls=" + url(host, CLIENT_PORT),
                                "--listen-peer-urls=" + url(host, PEER_PORT),
                                "--initial-advertise-peer-urls=" + url(host, PEER_PORT),
                                "--initial-cluster=" + cluster)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start());
    }

    private void awaitReady(String host) {
        try (Caller member = caller(url(host, CLIENT_PORT))) {
            await("a linearizable read from the etcd member " + host)
                    .atMost(LIMIT)
                    .pollInterval(Cluster.POLL)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> member.call(0));
        }
        ready.add(host);
    }

    Caller caller() {
        return caller(url("127.0.0.1", service.port()));
    }

    private static Caller caller(URI server) {
        return new HttpCaller(server, Optional.empty(), Caller.TIMEOUT, operation -> {
            String key = "{\"key\":\"" + base64(Caller.key("etcd", operation));
            return Caller.isRead(operation)
                    ? new HttpCaller.Request("POST", "/v3/kv/range", key + "\"}")
                    : new HttpCaller.Request("POST", "/v3/kv/put", key + "\",\"value\":\"" + VALUE + "\"}");
        });
    }

    private static URI url(String host, int port) {
        return URI.create("http://" + host + ":" + port);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public Duration timeUntilReady() {
        return timeUntilReady;
    }

    @Override
    public void restart() throws IOException {
        for (String host : hosts) {
            ready.remove(host);
            Process process = processes.remove(host);
            process.destroy();
            try {
                await("the exit of the etcd member " + host).atMost(LIMIT).until(() -> !process.isAlive());
            } finally {
                process.destroyForcibly();
            }
            launch(host);
            awaitReady(host);
        }
    }

    @Override
    public List<Duration> cpuTimes() {
        return hosts.stream()
                .map(host -> processes.get(host).info().totalCpuDuration().orElseThrow())
                .toList();
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        service.close();
    }
}
