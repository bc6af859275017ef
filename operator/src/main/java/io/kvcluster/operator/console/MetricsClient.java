package io.kvcluster.operator.console;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the nodes' {@code /metrics} pages, which need neither TLS nor credentials in any mode. Thread-safe. */
final class MetricsClient implements TrafficMonitor.Reader {
    static final int MAX_PAGE_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(MetricsClient.class);

    private final int port;
    private final Duration timeout;

    /** Created on first use, because most operators never show the console. */
    private @Nullable HttpClient http;

    /** @param timeout limits the whole exchange, including the body */
    MetricsClient(int port, Duration timeout) {
        this.port = port;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<Optional<NodeReading>> read(String address) {
        String host = address.contains(":") ? "[" + address + "]" : address;
        CompletableFuture<HttpResponse<String>> exchange = http().sendAsync(
                        HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + "/metrics"))
                                .build(),
                        BodyHandlers.limiting(BodyHandlers.ofString(), MAX_PAGE_BYTES));
        return exchange.thenApply(response -> Optional.of(NodeReading.parse(response.body())))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    exchange.cancel(true);
                    LOG.debug("cannot read the metrics of {}: {}", address, failure.toString());
                    return Optional.empty();
                });
    }

    private synchronized HttpClient http() {
        if (http == null) {
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .connectTimeout(timeout)
                    .build();
        }
        return http;
    }

    @Override
    public synchronized void close() {
        if (http != null) {
            http.shutdownNow();
        }
    }
}
