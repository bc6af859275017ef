package io.kvcluster.e2e.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One server-sent event of {@code GET /watch}.
 *
 * @param id the token; empty if the event has none
 */
public record SseEvent(String type, String id, JsonNode data) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Parses the complete events of a stream, and ignores an incomplete last one. */
    static List<SseEvent> parse(String stream) {
        List<SseEvent> events = new ArrayList<>();
        Map<String, String> fields = new HashMap<>();
        for (String line :
                stream.substring(0, stream.lastIndexOf('\n') + 1).lines().toList()) {
            if (line.isEmpty()) {
                if (fields.containsKey("data")) {
                    events.add(of(
                            fields.getOrDefault("event", "message"),
                            fields.getOrDefault("id", ""),
                            fields.get("data")));
                }
                fields.clear();
            } else {
                String[] field = line.split(": ?", 2);
                fields.put(field[0], field.length == 2 ? field[1] : "");
            }
        }
        return events;
    }

    static SseEvent of(String type, String id, String data) {
        try {
            return new SseEvent(type, id, JSON.readTree(data));
        } catch (IOException e) {
            throw new UncheckedIOException("the data of a " + type + " event is not JSON: " + data, e);
        }
    }

    /** Returns empty for an event that does not affect a cache. */
    Optional<Received> received() {
        String key = data.path("key").asText();
        long version = data.path("version").asLong();
        return switch (type) {
            case "put" -> Optional.of(new Received.Put(key, data.path("value").asText(), version));
            case "delete" -> Optional.of(new Received.Delete(key, version));
            case "reset" -> Optional.of(new Received.Reset());
            case "synced" -> Optional.of(new Received.Synced());
            default -> Optional.empty();
        };
    }
}
