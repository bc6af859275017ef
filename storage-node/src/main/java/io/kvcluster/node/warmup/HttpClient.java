package io.kvcluster.node.warmup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The HTTP requests of the workload. */
final class HttpClient implements Client {
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String BYTES =
            "Content-Type: application/octet-stream\r\nAccept: application/octet-stream\r\n";

    /** The headers of typical clients. */
    private static final List<String> HEADERS = List.of(
            "Accept-Encoding: identity\r\n",
            "User-Agent: warm-up\r\nAccept: */*\r\nContent-Type: application/x-www-form-urlencoded\r\n",
            "user-agent: warm-up\r\naccept: application/json\r\nconnection: keep-alive\r\n" + JSON);

    private static final Set<Integer> ANSWERS = Set.of(200, 207, 404, 412);
    private static final Set<Integer> TEMPORARY = Set.of(409, 429, 503, 504, 507);

    private final Connector connector;
    private final ScratchNode node;
    private final String authorization;
    private TextConnection connection;
    private int sent;
    private int failures;

    HttpClient(Connector connector, ScratchNode node) throws IOException, InterruptedException {
        this.connector = connector;
        this.node = node;
        connection = connector.http(node);
        authorization = connector
                .token()
                .map(token -> "Authorization: Bearer " + token + "\r\n")
                .orElse("");
    }

    @Override
    public void sendCommon(Keys keys) throws IOException, InterruptedException {
        for (String level : List.of("quorum", "strong", "")) {
            String query = level.isEmpty() ? "" : "?consistency=" + level;
            String path = "/kv/" + keys.next(level) + query;
            String ttl = !level.isEmpty() && keys.oneIn(4) ? "&ttl=10m" : "";
            send("PUT", path + ttl, "{\"value\":\"" + keys.value() + "\"}");
            send("GET", keys.oneIn(3) ? "/kv/" + keys.next(level) + query : path, "");
            if (keys.oneIn(6)) {
                send("DELETE", path, "");
            }
        }
    }

    @Override
    public void sendOthers(Keys keys) throws IOException, InterruptedException {
        String path = "/kv/" + keys.next("quorum");
        send("PUT", path + "?consistency=all", BYTES, keys.value());
        send("GET", path + "?consistency=one", BYTES, "");
        send("PUT", "/kv/" + keys.next("strong") + "?if-version=0", "{\"value\":\"AAEC\",\"encoding\":\"base64\"}");
        send("POST", "/increment/" + keys.next("count") + "?by=2", "Idempotency-Key: " + keys.unique() + "\r\n", "");
        send(
                "POST",
                "/batch?consistency=quorum",
                "{\"operations\":[" + put(keys.next("quorum"), keys) + ",{\"type\":\"GET\",\"key\":\"" + keys.next("")
                        + "\"}]}");
        send(
                "POST",
                "/txn",
                "{\"conditions\":[{\"key\":\"" + keys.prefix("absent") + "\",\"exists\":false}],\"operations\":["
                        + put(keys.next("strong"), keys) + ",{\"type\":\"INCREMENT\",\"key\":\"" + keys.next("count")
                        + "\",\"by\":1}]}");
        send("GET", "/keys?limit=8&values=" + keys.oneIn(2) + "&prefix=" + keys.prefix("quorum"), "");
        send("GET", "/health/ready", "");
    }

    private static String put(String key, Keys keys) {
        return "{\"type\":\"PUT\",\"key\":\"" + key + "\",\"value\":\"" + keys.value() + "\"}";
    }

    @Override
    public void sendLarge(Keys keys, int bytes) throws IOException, InterruptedException {
        String level = keys.oneIn(2) ? "quorum" : "strong";
        String path = "/kv/" + keys.prefix("large") + level + "?consistency=" + level;
        if (keys.oneIn(2)) {
            send("PUT", path, BYTES, "v".repeat(bytes));
            send("GET", path, BYTES, "");
        } else {
            send("PUT", path, "{\"value\":\"" + "v".repeat(bytes) + "\"}");
            send("GET", path, "");
        }
    }

    /** Needs the permission Admin. */
    void readStatusPages() throws IOException, InterruptedException {
        for (String page : List.of("/metrics", "/status", "/nodes", "/ring", "/mapping?key=k")) {
            send("GET", page, "", "");
        }
    }

    private void send(String method, String path, String body) throws IOException, InterruptedException {
        send(method, path, HEADERS.get(sent % HEADERS.size()), body);
    }

    private void send(String method, String path, String headers, String body)
            throws IOException, InterruptedException {
        String head = method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + authorization + headers
                + (body.isEmpty() ? "" : "Content-Length: " + body.length() + "\r\n") + "\r\n";
        if (++sent % 5 == 0 && !body.isEmpty()) {
            connection.send(head);
            connection.send(body.getBytes(ISO_8859_1));
        } else {
            connection.send(head + body);
        }
        int status = Integer.parseInt(connection.readLine(), 9, 12, 10);
        skipHeadersAndBody();
        if (TEMPORARY.contains(status)) {
            failures++;
            // The node closes a connection if it refuses a request without reading the body.
            connection.close();
            connection = connector.http(node);
        } else if (!ANSWERS.contains(status)) {
            throw new IOException(method + " " + path + " returned " + status);
        }
    }

    private void skipHeadersAndBody() throws IOException, InterruptedException {
        int length = -1;
        for (String line = connection.readLine(); !line.isEmpty(); line = connection.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(line.substring(line.indexOf(':') + 1).strip());
            }
        }
        if (length >= 0) {
            connection.skip(length);
            return;
        }
        do {
            length = Integer.parseInt(connection.readLine(), 16);
            connection.skip(length + 2);
        } while (length > 0);
    }

    @Override
    public int failures() {
        return failures;
    }

    @Override
    public void close() {
        connection.close();
    }
}
