package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records Kubernetes events. A repeated event increments the count of the existing one. Write failures are only logged.
 */
public final class EventRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(EventRecorder.class);

    private final Resources resources;
    private final Clock clock;
    private final String component;

    public EventRecorder(Resources resources, Clock clock, String component) {
        this.resources = resources;
        this.clock = clock;
        this.component = component;
    }

    public void normal(JsonNode object, String reason, String message) {
        record(object, "Normal", reason, message);
    }

    public void warning(JsonNode object, String reason, String message) {
        record(object, "Warning", reason, message);
    }

    private void record(JsonNode object, String type, String reason, String message) {
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        String namespace = KubeObject.namespace(object);
        String name = KubeObject.name(object) + "."
                + Integer.toHexString((KubeObject.uid(object) + reason + message).hashCode());
        WriteOptions options = WriteOptions.forManager(component);
        try {
            Optional<ObjectNode> known = resources.find(BuiltInKinds.EVENT, namespace, name);
            if (known.isPresent()) {
                resources.edit(
                        BuiltInKinds.EVENT,
                        namespace,
                        name,
                        "",
                        options,
                        event -> event.put("count", event.path("count").asInt(1) + 1)
                                .put("lastTimestamp", now));
                return;
            }
            ObjectNode event = Json.object();
            Json.metadata(event).put("name", name);
            event.putObject("involvedObject")
                    .put("apiVersion", Json.text(object, "apiVersion"))
                    .put("kind", Json.text(object, "kind"))
                    .put("namespace", namespace)
                    .put("name", KubeObject.name(object))
                    .put("uid", KubeObject.uid(object));
            event.put("type", type).put("reason", reason).put("message", message);
            event.put("count", 1).put("firstTimestamp", now).put("lastTimestamp", now);
            event.putObject("source").put("component", component);
            event.put("reportingComponent", component).put("reportingInstance", "");
            resources.create(BuiltInKinds.EVENT, namespace, event, options);
        } catch (ApiError e) {
            LOG.debug("failed to record event {} for {}: {}", reason, KubeObject.name(object), e.getMessage());
        }
    }
}
