package io.kvcluster.operator.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetricsClientTest {
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final String PAGE =
            new FakeMetrics(1).serve(7, "get", "ok", 1).page();

    /** @param ends false to leave the response incomplete */
    private static Optional<NodeReading> read(String page, boolean ends, Duration timeout) throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/metrics", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(page.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            if (ends) {
                exchange.close();
            }
        });
        node.start();
        try (MetricsClient client = new MetricsClient(node.getAddress().getPort(), timeout)) {
            return client.read("127.0.0.1").join();
        } finally {
            node.stop(0);
        }
    }

    @Test
    void readsTheCounters() throws IOException {
        assertThat(read(PAGE, true, PATIENT).orElseThrow().counts().reads()).isEqualTo(7);
    }

    @Test
    void anUnusablePageIsNoReading() throws IOException {
        assertThat(read("<html>Bad gateway</html>", true, PATIENT)).isEmpty();
        assertThat(read(PAGE + "#".repeat(MetricsClient.MAX_PAGE_BYTES), true, PATIENT))
                .isEmpty();
        assertThat(read(PAGE, false, Duration.ofMillis(200))).isEmpty();
    }
}
