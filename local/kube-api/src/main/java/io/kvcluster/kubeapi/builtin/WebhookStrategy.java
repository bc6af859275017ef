package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sets the defaults of admission webhooks and rejects unsupported settings. */
final class WebhookStrategy implements KindStrategy {
    private static final Map<String, String> DEFAULTS =
            Map.of("failurePolicy", "Fail", "matchPolicy", "Equivalent", "reinvocationPolicy", "Never");

    @Override
    public void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {
        for (JsonNode each : object.path("webhooks")) {
            ObjectNode webhook = (ObjectNode) each;
            DEFAULTS.forEach((field, value) -> {
                if (!webhook.has(field)) {
                    webhook.put(field, value);
                }
            });
            if (!webhook.has("timeoutSeconds")) {
                webhook.put("timeoutSeconds", 10);
            }
            Json.child(webhook, "namespaceSelector");
            Json.child(webhook, "objectSelector");
            for (JsonNode rule : webhook.path("rules")) {
                if (!rule.has("scope")) {
                    ((ObjectNode) rule).put("scope", "*");
                }
            }
        }
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        List<FieldError> errors = new ArrayList<>();
        int index = 0;
        for (JsonNode webhook : object.path("webhooks")) {
            String path = "webhooks[" + index++ + "].";
            String effects = Json.text(webhook, "sideEffects");
            if (effects.isEmpty()) {
                errors.add(FieldError.required(path + "sideEffects", "must specify one of None, NoneOnDryRun"));
            } else if (!effects.equals("None") && !effects.equals("NoneOnDryRun")) {
                errors.add(FieldError.unsupported(
                        path + "sideEffects", "\"" + effects + "\"", "\"None\", \"NoneOnDryRun\""));
            }
            int seconds = webhook.path("timeoutSeconds").asInt();
            if (seconds < 1 || seconds > 30) {
                errors.add(FieldError.invalid(
                        path + "timeoutSeconds",
                        String.valueOf(seconds),
                        "the timeout value must be between 1 and 30 seconds"));
            }
            if (!Json.text(webhook, "clientConfig", "url").startsWith("https://")) {
                errors.add(FieldError.required(
                        path + "clientConfig.url",
                        "the embedded API server can call webhooks only through an https URL"));
            }
            if (!webhook.path("matchConditions").isEmpty()) {
                errors.add(FieldError.forbidden(path + "matchConditions", "not supported by the embedded API server"));
            }
        }
        return errors;
    }
}
