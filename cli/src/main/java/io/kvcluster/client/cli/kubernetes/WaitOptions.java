package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.Units;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options for following an object's status, and the loop that does so. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class WaitOptions {
    private static final long POLL_MILLIS = 500;
    /** An API server that restarts must not abort a long restore's progress report. */
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

    @Option(names = "--no-wait", description = "Submit the request and return immediately.")
    private boolean noWait;

    @Option(
            names = "--limit",
            paramLabel = "TIME",
            defaultValue = "1h",
            description = "Maximum time to wait. Default: ${DEFAULT-VALUE}.")
    private Duration limit;

    public boolean waits() {
        return !noWait;
    }

    public String limitText() {
        return Units.duration(limit);
    }

    /**
     * Shows progress until the object is finished or the time limit has passed, and returns its last state.
     *
     * @throws IOException if the object is deleted, or cannot be read for a minute
     */
    public JsonNode follow(
            KubernetesApi api,
            JsonNode created,
            Predicate<JsonNode> finished,
            Function<JsonNode, String> progress,
            PrintWriter err)
            throws IOException, InterruptedException {
        if (noWait) {
            return created;
        }
        ObjectKind kind = ObjectKind.of(created).orElseThrow();
        String name = ObjectKind.nameOf(created);
        AtomicReference<String> line = new AtomicReference<>(progress.apply(created));
        JsonNode object = created;
        long begin = System.nanoTime();
        long lastRead = begin;
        try (ProgressLine _ = ProgressLine.start(err, () -> String.valueOf(line.get()))) {
            for (boolean first = true;
                    !finished.test(object) && (first || since(begin).compareTo(limit) < 0);
                    first = false) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                Optional<JsonNode> current;
                try {
                    current = api.get(kind, name);
                } catch (IOException e) {
                    if (since(lastRead).compareTo(MAX_OUTAGE) > 0) {
                        throw new IOException("cannot follow " + kind + " " + name + ": " + e.getMessage(), e);
                    }
                    line.set("Retrying: " + e.getMessage());
                    continue;
                }
                lastRead = System.nanoTime();
                object = current.filter(found -> found.at("/metadata/uid").equals(created.at("/metadata/uid")))
                        .orElseThrow(() -> new IOException(kind + " " + name + " was deleted"));
                line.set(progress.apply(object));
            }
        }
        return object;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
