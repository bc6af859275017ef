package io.kvcluster.e2e.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One {@code GET /watch} request to one node. It does not reconnect. */
public final class HttpWatch implements SseConsumer, AutoCloseable {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final URI uri;
    private final CompletableFuture<HttpResponse<Void>> ended;

    /** @param parameters a query string such as {@code prefix=a&list=true} */
    public HttpWatch(NodeClient node, String parameters) {
        uri = node.address().http().resolve("/watch?" + parameters);
        ended = http.sendAsync(
                HttpRequest.newBuilder(uri).build(),
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(body::writeBytes)));
    }

    @Override
    public List<SseEvent> events() {
        return SseEvent.parse(body.toString(UTF_8));
    }

    /** Waits until the node has refused the watch or ended it, and returns its response. */
    public NodeClient.Response awaitEnd() {
        await().atMost(TIMEOUT)
                .pollInterval(Cluster.POLL)
                .untilAsserted(() -> assertThat(ended).as("%s", this).isDone());
        HttpResponse<Void> response = ended.join();
        return new NodeClient.Response(response.statusCode(), body.toByteArray(), response.headers());
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    @Override
    public String toString() {
        return "GET " + uri + " with body '" + body.toString(UTF_8) + "'";
    }
}
