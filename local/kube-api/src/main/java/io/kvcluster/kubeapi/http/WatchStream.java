package io.kvcluster.kubeapi.http;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.store.Watch;
import io.kvcluster.kubeapi.store.WatchEvent;
import io.kvcluster.kubeapi.table.Tables;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Streams a watch as one JSON line per matching change, until it times out or the client disconnects. */
final class WatchStream {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(60);
    private static final long BOOKMARK_SECONDS = 20;

    /** The fabric8 client misreads multi-byte characters in a watch over plain HTTP, so they are escaped. */
    private static final ObjectWriter ASCII = Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private final ApiExchange call;
    private final ResourceKind kind;
    private final Predicate<ObjectNode> filter;
    private final Clock clock;
    private final BooleanSupplier stopping;
    private final boolean table;
    private final Tables.Include include;
    private final boolean bookmarks;

    WatchStream(
            ApiExchange call, ResourceKind kind, Predicate<ObjectNode> filter, Clock clock, BooleanSupplier stopping) {
        this.call = call;
        this.kind = kind;
        this.filter = filter;
        this.clock = clock;
        this.stopping = stopping;
        this.table = call.wantsTable();
        this.include = Tables.Include.of(call.parameter("includeObject"));
        this.bookmarks = call.flag("allowWatchBookmarks");
    }

    void run(Resources resources) throws IOException {
        String from = call.parameter("resourceVersion");
        boolean initial = call.flag("sendInitialEvents") || from.isEmpty() || from.equals("0");
        try (Watch watch = initial ? resources.watch(kind) : resources.watchAfter(kind, revision(from));
                OutputStream out = call.stream("application/json")) {
            for (ObjectNode object : watch.initial()) {
                if (filter.test(object)) {
                    write(out, "ADDED", render(object));
                }
            }
            if (call.flag("sendInitialEvents")) {
                ObjectNode bookmark = bookmark(watch.revision());
                Json.child(Json.metadata(bookmark), "annotations").put("k8s.io/initial-events-end", "true");
                write(out, "BOOKMARK", bookmark);
            }
            begin(watch, out);
            follow(watch, out);
        }
    }

    /**
     * The HTTP server sends the headers only with the first body byte, and clients block until they receive the
     * headers.
     */
    private void begin(Watch watch, OutputStream out) throws IOException {
        if (bookmarks) {
            write(out, "BOOKMARK", bookmark(watch.revision()));
        } else {
            out.write(' '); // JSON allows whitespace before the first event.
        }
        out.flush();
    }

    private static long revision(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw ApiError.badRequest("resourceVersion: Invalid value: \"" + text + "\": strconv.ParseUint: parsing \""
                    + text + "\": invalid syntax");
        }
    }

    private void follow(Watch watch, OutputStream out) throws IOException {
        long end = System.nanoTime() + timeout().toNanos();
        long nextBookmark = System.nanoTime() + TimeUnit.SECONDS.toNanos(BOOKMARK_SECONDS);
        long revision = watch.revision();
        try {
            while (System.nanoTime() < end && !stopping.getAsBoolean()) {
                WatchEvent change = watch.poll(200, TimeUnit.MILLISECONDS);
                if (change != null) {
                    revision = change.revision();
                    write(change, out);
                    out.flush();
                } else if (watch.ended()) {
                    ObjectNode gone = ApiError.expired("the watch fell behind or the store was closed")
                            .toStatus();
                    write(out, "ERROR", gone);
                    return;
                } else if (bookmarks && System.nanoTime() > nextBookmark) {
                    write(out, "BOOKMARK", bookmark(revision));
                    out.flush();
                    nextBookmark = System.nanoTime() + TimeUnit.SECONDS.toNanos(BOOKMARK_SECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration timeout() {
        String seconds = call.parameter("timeoutSeconds");
        try {
            return seconds.isEmpty() ? DEFAULT_TIMEOUT : Duration.ofSeconds(Math.min(Long.parseLong(seconds), 86_400));
        } catch (NumberFormatException e) {
            return DEFAULT_TIMEOUT;
        }
    }

    /** An object that starts to match the selector is reported as ADDED, and one that stops matching as DELETED. */
    private void write(WatchEvent change, OutputStream out) throws IOException {
        boolean matches = change.type() != WatchEvent.Type.DELETED && filter.test(change.object());
        ObjectNode previous = change.previous();
        if (previous == null || !filter.test(previous)) {
            if (matches) {
                write(out, "ADDED", render(change.object()));
            }
        } else if (matches) {
            write(out, "MODIFIED", render(change.object()));
        } else {
            write(out, "DELETED", render(lastState(change, previous)));
        }
    }

    private static ObjectNode lastState(WatchEvent change, ObjectNode previous) {
        if (change.type() == WatchEvent.Type.DELETED) {
            return change.object();
        }
        ObjectNode last = previous.deepCopy();
        Json.metadata(last).put("resourceVersion", Long.toString(change.revision()));
        return last;
    }

    private JsonNode render(ObjectNode object) {
        if (!table) {
            return object;
        }
        String revision = Json.text(object, "metadata", "resourceVersion");
        return Tables.of(kind.behaviour().columns(), List.of(object), revision, include, clock.instant());
    }

    private ObjectNode bookmark(long revision) {
        ObjectNode bookmark = Json.object();
        if (table) {
            bookmark =
                    Tables.of(kind.behaviour().columns(), List.of(), Long.toString(revision), include, clock.instant());
        } else {
            bookmark.put("kind", kind.kind()).put("apiVersion", kind.apiVersion());
            Json.metadata(bookmark).put("resourceVersion", Long.toString(revision));
            Json.metadata(bookmark).putNull("creationTimestamp");
        }
        return bookmark;
    }

    private static void write(OutputStream out, String type, JsonNode object) throws IOException {
        ObjectNode event = Json.object().put("type", type);
        event.set("object", object);
        out.write(ASCII.writeValueAsBytes(event));
        out.write('\n');
    }
}
