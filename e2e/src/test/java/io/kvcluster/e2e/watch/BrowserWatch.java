package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** An {@code EventSource} in headless Chromium. The page only records events, so every reconnect is the browser's own. */
final class BrowserWatch implements SseConsumer, AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern DEVTOOLS = Pattern.compile("DevTools listening on ws://([^/]+)/");
    private static final String SCRIPT = """
            window.received = [];
            window.source = new EventSource('%s');
            for (const type of ['reset', 'put', 'delete', 'synced', 'progress', 'error']) {
              source.addEventListener(type, event => received.push({type, id: event.lastEventId ?? '', data: event.data ?? '{}'}));
            }
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();
    private final Program chromium;
    private final WebSocket page;

    private BrowserWatch(Program chromium) throws IOException, InterruptedException {
        this.chromium = chromium;
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(chromium.errors()).containsPattern(DEVTOOLS));
        String address = DEVTOOLS.matcher(chromium.errors())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        HttpRequest newPage = HttpRequest.newBuilder(URI.create("http://" + address + "/json/new"))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        JsonNode created = JSON.readTree(
                http.send(newPage, HttpResponse.BodyHandlers.ofString()).body());
        this.page = http.newWebSocketBuilder()
                .buildAsync(URI.create(created.path("webSocketDebuggerUrl").asText()), new Responses())
                .join();
    }

    /** Starts a browser without a watch. */
    static BrowserWatch start(Path folder) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Program.binary("chromium"),
                "--headless=new",
                "--disable-gpu",
                "--no-first-run",
                "--no-proxy-server",
                "--disable-background-networking",
                "--disable-component-update",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*",
                "--user-data-dir=" + Files.createTempDirectory(folder, "profile"),
                "--remote-debugging-port=0"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // Chromium's sandbox does not run as root.
        }
        Program chromium = new Program(folder, command);
        try {
            return new BrowserWatch(chromium);
        } catch (IOException | InterruptedException | RuntimeException e) {
            chromium.close();
            throw e;
        }
    }

    /** Loads a page of the same origin, because nodes send no CORS headers, and opens the watch in it. */
    void open(URI watch) {
        String origin = watch.resolve("/health").toString();
        call("Page.navigate", Map.of("url", origin));
        await("the page is loaded")
                .atMost(TIMEOUT)
                .until(() -> evaluate("document.readyState + ' ' + location.href")
                        .asText()
                        .equals("complete " + origin));
        evaluate(SCRIPT.formatted(watch));
    }

    /** Includes an {@code error} event for each lost connection and each failed attempt to reconnect. */
    @Override
    public List<SseEvent> events() {
        assertThat(evaluate("source.readyState === EventSource.CLOSED").asBoolean())
                .as("the browser has stopped reconnecting, after %s", evaluate("received"))
                .isFalse();
        return evaluate("received")
                .valueStream()
                .map(event -> SseEvent.of(
                        event.path("type").asText(),
                        event.path("id").asText(),
                        event.path("data").asText()))
                .toList();
    }

    private JsonNode evaluate(String expression) {
        JsonNode result = call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
        assertThat(result.has("exceptionDetails"))
                .as("%s: %s", expression, result)
                .isFalse();
        return result.at("/result/value");
    }

    private JsonNode call(String method, Map<String, Object> parameters) {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonNode> pending = new CompletableFuture<>();
        calls.put(id, pending);
        page.sendText(
                        JSON.valueToTree(Map.of("id", id, "method", method, "params", parameters))
                                .toString(),
                        true)
                .join();
        JsonNode response =
                pending.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        assertThat(response.has("error")).as("%s: %s", method, response).isFalse();
        return response.path("result");
    }

    @Override
    public void close() {
        page.abort();
        http.shutdownNow();
        chromium.close();
    }

    @Override
    public String toString() {
        return "the EventSource";
    }

    private final class Responses implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            message.append(part);
            if (last) {
                try {
                    JsonNode response = JSON.readTree(message.toString());
                    CompletableFuture<JsonNode> pending =
                            calls.remove(response.path("id").asInt());
                    if (pending != null) {
                        pending.complete(response);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                message.setLength(0);
            }
            return WebSocket.Listener.super.onText(socket, part, last);
        }
    }
}
