package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import org.jspecify.annotations.Nullable;

/**
 * A pending write that is submitted to admission webhooks.
 *
 * @param subresource empty for the main resource
 * @param namespace the Namespace object, for label matching; a missing node for cluster-scoped kinds
 * @param old the stored object, or null on create
 */
public record AdmissionRequest(
        ResourceKind kind,
        String subresource,
        JsonNode namespace,
        ObjectNode object,
        @Nullable ObjectNode old,
        boolean dryRun) {

    String operation() {
        return old == null ? "CREATE" : "UPDATE";
    }

    AdmissionRequest with(ObjectNode changed) {
        return new AdmissionRequest(kind, subresource, namespace, changed, old, dryRun);
    }

    /** Builds the AdmissionReview. This API server has no authentication, so {@code userInfo} is empty. */
    ObjectNode toReview(String uid) {
        ObjectNode review = Json.object().put("kind", "AdmissionReview").put("apiVersion", Webhook.REVIEW_VERSION);
        ObjectNode request = review.putObject("request").put("uid", uid);
        for (String field : new String[] {"kind", "requestKind"}) {
            request.putObject(field)
                    .put("group", kind.group())
                    .put("version", kind.version())
                    .put("kind", kind.kind());
        }
        for (String field : new String[] {"resource", "requestResource"}) {
            request.putObject(field)
                    .put("group", kind.group())
                    .put("version", kind.version())
                    .put("resource", kind.plural());
        }
        if (!subresource.isEmpty()) {
            request.put("subResource", subresource).put("requestSubResource", subresource);
        }
        request.put("name", Json.text(object, "metadata", "name"));
        if (kind.namespaced()) {
            request.put("namespace", Json.text(object, "metadata", "namespace"));
        }
        request.put("operation", operation()).putObject("userInfo");
        request.set("object", object);
        request.set("oldObject", old);
        request.put("dryRun", dryRun);
        return review;
    }
}
