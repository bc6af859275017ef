package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Delays the next attempt to create a pod that the API server rejected. Without the delay the controller would spin,
 * because a rejection records an event and every write triggers the controllers. A change to the StatefulSet's spec is
 * tried immediately.
 */
final class CreationBackOff {
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Clock clock;
    private final Map<String, Instant> pauseEnds = new HashMap<>();

    CreationBackOff(Clock clock) {
        this.clock = clock;
    }

    boolean isPaused(JsonNode set, String pod) {
        Instant end = pauseEnds.get(key(set, pod));
        return end != null && clock.instant().isBefore(end);
    }

    void refused(JsonNode set, String pod) {
        Instant now = clock.instant();
        pauseEnds.values().removeIf(now::isAfter);
        pauseEnds.put(key(set, pod), now.plus(PAUSE));
    }

    private static String key(JsonNode set, String pod) {
        return KubeObject.uid(set) + "/" + Json.text(set, "metadata", "generation") + "/" + pod;
    }
}
