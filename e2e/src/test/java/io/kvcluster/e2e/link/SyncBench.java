package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Replication;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Compares a synchronous write with a local quorum write and the round trip between the regions. */
final class SyncBench {
    private static final double MAX_ROUND_TRIPS = 1.3;
    private static final int WARM_UP_WRITES_IN_FLIGHT = 50;

    private SyncBench() {}

    static void run(Regions regions, Duration roundTrip, Duration warmUp, Duration duration) throws IOException {
        Latencies local = new Latencies();
        Latencies synchronous = new Latencies();
        Latencies network = new Latencies();
        try (KvClient client = regions.east().connect();
                Echo echo = new Echo(roundTrip)) {
            warmUp(client, warmUp);
            long start = System.nanoTime();
            for (int i = 0; System.nanoTime() - start < duration.toNanos(); i++) {
                int index = i;
                local.time(() -> put(client, index, Replication.ASYNC).join());
                network.time(echo::ping);
                synchronous.time(() -> put(client, index, Replication.SYNC).join());
                network.time(echo::ping);
            }
        }
        double roundTrips = (synchronous.millisAt(50) - local.millisAt(50)) / network.millisAt(50);
        BenchReport report = new BenchReport("regions-sync");
        report.line("| operation | samples | median, ms | p99, ms |%n|---|---|---|---|");
        report.line("| round trip | %,d | %s |", network.count(), network.cells());
        report.line("| asynchronous quorum write | %,d | %s |", local.count(), local.cells());
        report.line("| synchronous quorum write | %,d | %s |", synchronous.count(), synchronous.cells());
        report.line(
                "%nThe median synchronous write takes %.2f round trips longer. Target: at most %.1f, %s.",
                roundTrips, MAX_ROUND_TRIPS, BenchReport.verdict(roundTrips <= MAX_ROUND_TRIPS));
    }

    private static void warmUp(KvClient client, Duration duration) {
        for (long start = System.nanoTime(); System.nanoTime() - start < duration.toNanos(); ) {
            IntStream.range(0, WARM_UP_WRITES_IN_FLIGHT)
                    .mapToObj(index -> put(client, index, Replication.SYNC))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static CompletableFuture<Void> put(KvClient client, int index, Replication replication) {
        return client.putAsync(
                        ByteString.copyFromUtf8(replication + "/" + index),
                        BenchLoad.SMALL_VALUE,
                        BenchLoad.QUORUM.replicated(replication))
                .thenAccept(outcome -> assertThat(outcome).isInstanceOf(WriteOutcome.Applied.class));
    }

    /** Sends one byte through a proxy with the link's delay, and back. */
    private static final class Echo implements AutoCloseable {
        private final TcpProxy proxy;
        private final Socket near;
        private final Socket far;

        Echo(Duration roundTrip) throws IOException {
            try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                InetSocketAddress address = new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
                proxy = new TcpProxy(Settings.host(), () -> Optional.of(address), roundTrip);
                near = new Socket(proxy.address().host(), proxy.address().port());
                far = server.accept();
            }
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
        }

        void ping() {
            try {
                near.getOutputStream().write(1);
                far.getOutputStream().write(far.getInputStream().read());
                assertThat(near.getInputStream().read()).isEqualTo(1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            try (proxy;
                    near) {
                far.close();
            }
        }
    }
}
