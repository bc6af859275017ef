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
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final Clock clock;
    private final Map<String, Instant> retryAfter = new HashMap<>();

    CreationBackOff(Clock clock) {
        this.clock = clock;
    }

    boolean isBackingOff(JsonNode set, String pod) {
        Instant end = retryAfter.get(key(set, pod));
        return end != null && clock.instant().isBefore(end);
    }

    void recordFailure(JsonNode set, String pod) {
        Instant now = clock.instant();
        retryAfter.values().removeIf(now::isAfter);
        retryAfter.put(key(set, pod), now.plus(DELAY));
    }

    private static String key(JsonNode set, String pod) {
        return KubeObject.uid(set) + "/" + Json.text(set, "metadata", "generation") + "/" + pod;
    }
}
