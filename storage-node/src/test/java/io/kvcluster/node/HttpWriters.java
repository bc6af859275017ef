package io.kvcluster.node;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * HTTP clients that rely only on docs/reference/errors.md. Each one puts, deletes and gets hot keys at quorum on random
 * nodes. Every returned version is checked immediately: it must identify one write, and a write's version must exceed
 * those of the writes that completed before it.
 */
final class HttpWriters {
    private static final Pattern VERSION = Pattern.compile("\"version\":\"(\\d+)\"");
    private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]*)\"");
    private static final String KEY = "hot-";

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
    private final List<String> nodes;
    private final Key[] keys;
    private final AtomicReference<String> violation = new AtomicReference<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /** The versions that responses have reported for one key. */
    private static final class Key {
        final Map<Long, String> writesByVersion = new ConcurrentHashMap<>();
        final AtomicLong highestVersion = new AtomicLong();
    }

    /** @param nodes the addresses of the nodes */
    HttpWriters(List<String> nodes, int clients, int hotKeys) {
        this.nodes = nodes;
        this.keys = new Key[hotKeys];
        for (int i = 0; i < hotKeys; i++) {
            keys[i] = new Key();
        }
        for (int i = 0; i < clients; i++) {
            String name = "client-" + i;
            threads.add(Thread.ofPlatform().daemon().name(name).start(() -> runClient(name)));
        }
    }

    /** Returns the first violation. The clients stop when one is found. */
    Optional<String> violation() {
        return Optional.ofNullable(violation.get());
    }

    /** Returns whether the node currently serves a quorum read. */
    boolean servesQuorumReads(String node) {
        try {
            URI uri = URI.create("http://" + node + ":8080/kv/" + KEY + "0?consistency=quorum&timeout=1s");
            int status = send(HttpRequest.newBuilder(uri).GET()).statusCode();
            return status == 200 || status == 404;
        } catch (IOException notYet) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    long writes() {
        return writes.get();
    }

    long reads() {
        return reads.get();
    }

    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        http.close();
    }

    private void runClient(String client) {
        RandomGenerator random = RandomGenerator.getDefault();
        for (long i = 0; !stopped && violation.get() == null; i++) {
            int key = random.nextInt(keys.length);
            URI uri = URI.create("http://" + nodes.get(random.nextInt(nodes.size())) + ":8080/kv/" + KEY + key
                    + "?consistency=quorum&timeout=2s");
            int dice = random.nextInt(10);
            try {
                if (dice < 6) {
                    write(uri, keys[key], "PUT", client + "/" + i);
                } else if (dice == 6) {
                    write(uri, keys[key], "DELETE", client + "/" + i + " deleted it");
                } else {
                    read(uri, keys[key]);
                }
            } catch (IOException killed) {
                // The outcome is unknown. A later read may still return this write, with its own version.
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void write(URI uri, Key key, String method, String name) throws IOException, InterruptedException {
        long before = key.highestVersion.get();
        HttpRequest.BodyPublisher body = method.equals("PUT")
                ? HttpRequest.BodyPublishers.ofString("{\"value\":\"" + name + "\"}")
                : HttpRequest.BodyPublishers.noBody();
        HttpResponse<String> answer = send(HttpRequest.newBuilder(uri).method(method, body));
        if (answer.statusCode() != 200) {
            return;
        }
        long version = version(answer.body());
        writes.incrementAndGet();
        recordVersion(uri, key, version, name);
        if (version <= before) {
            violation.compareAndSet(
                    null, uri.getPath() + ": " + name + " got version " + version + " after " + before + " was given");
        }
        key.highestVersion.accumulateAndGet(version, Math::max);
    }

    private void read(URI uri, Key key) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(uri).GET());
        if (answer.statusCode() == 200) {
            Matcher value = VALUE.matcher(answer.body());
            if (!value.find()) {
                throw new IOException("no value in " + answer.body());
            }
            reads.incrementAndGet();
            recordVersion(uri, key, version(answer.body()), value.group(1));
        }
    }

    private void recordVersion(URI uri, Key key, long version, String name) {
        String other = key.writesByVersion.putIfAbsent(version, name);
        if (other != null && !other.equals(name)) {
            violation.compareAndSet(
                    null, uri.getPath() + ": version " + version + " is that of " + other + " and of " + name);
        }
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(
                request.timeout(Duration.ofSeconds(5))
                        .header("Content-Type", "application/json")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static long version(String body) throws IOException {
        Matcher version = VERSION.matcher(body);
        if (!version.find()) {
            throw new IOException("no version in " + body);
        }
        return Long.parseLong(version.group(1));
    }
}
