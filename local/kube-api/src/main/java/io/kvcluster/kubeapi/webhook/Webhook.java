package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.patch.JsonPatches;
import io.kvcluster.kubeapi.select.LabelSelector;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/** One webhook of a MutatingWebhookConfiguration. */
final class Webhook {
    static final String REVIEW_VERSION = "admission.k8s.io/v1";
    private static final int DEFAULT_TIMEOUT_SECONDS = 10;

    private final String name;
    private final List<Rule> rules;
    private final LabelSelector namespaces;
    private final LabelSelector objects;
    private final boolean ignoresFailure;
    private final WebhookClient endpoint;

    Webhook(JsonNode webhook) {
        this.name = Json.text(webhook, "name");
        this.rules = StreamSupport.stream(webhook.path("rules").spliterator(), false)
                .map(Rule::new)
                .toList();
        this.namespaces = LabelSelector.of(webhook.path("namespaceSelector"));
        this.objects = LabelSelector.of(webhook.path("objectSelector"));
        this.ignoresFailure = Json.text(webhook, "failurePolicy").equals("Ignore");
        this.endpoint = new WebhookClient(
                Json.text(webhook, "clientConfig", "url"),
                Json.text(webhook, "clientConfig", "caBundle"),
                Duration.ofSeconds(webhook.path("timeoutSeconds").asInt(DEFAULT_TIMEOUT_SECONDS)));
    }

    boolean hasRuleFor(ResourceKind kind, String subresource) {
        return rules.stream().anyMatch(rule -> rule.matches(kind, subresource));
    }

    boolean matches(AdmissionRequest request) {
        return rules.stream()
                        .anyMatch(rule -> rule.matches(request.kind(), request.subresource())
                                && rule.hasOperation(request.operation()))
                && (request.namespace().isMissingNode() || namespaces.test(request.namespace()))
                && (objects.test(request.object()) || request.old() != null && objects.test(request.old()));
    }

    /**
     * Calls the webhook, waits for its response and returns the mutated object.
     *
     * @throws ApiError if the webhook denies the request, or the call fails and the failure policy is Fail
     */
    ObjectNode review(AdmissionRequest request, String uid, Consumer<String> warnings) {
        try {
            JsonNode response = validateResponse(endpoint.post(request.toReview(uid)), uid);
            response.path("warnings").forEach(warning -> warnings.accept(warning.asText()));
            if (!response.path("allowed").asBoolean(false)) {
                throw ApiError.denied(name, response.path("status"));
            }
            return response.hasNonNull("patch") ? patched(request, patch(response)) : request.object();
        } catch (CallFailedException e) {
            if (ignoresFailure) {
                return request.object();
            }
            throw ApiError.internal("failed calling webhook \"" + name + "\": " + e.getMessage());
        }
    }

    private static JsonNode validateResponse(JsonNode review, String uid) throws CallFailedException {
        JsonNode response = review.path("response");
        String responseUid = Json.text(response, "uid");
        if (!response.isObject()) {
            throw invalid("webhook response was absent");
        }
        if (!responseUid.equals(uid)) {
            throw invalid("expected response.uid=\"" + uid + "\", got \"" + responseUid + "\"");
        }
        if (!Json.text(review, "apiVersion").equals(REVIEW_VERSION)
                || !Json.text(review, "kind").equals("AdmissionReview")) {
            throw invalid("expected webhook response of " + REVIEW_VERSION + ", Kind=AdmissionReview, got "
                    + Json.text(review, "apiVersion") + ", Kind=" + Json.text(review, "kind"));
        }
        if (response.hasNonNull("patch") != response.hasNonNull("patchType")) {
            throw invalid(
                    response.hasNonNull("patch")
                            ? "webhook returned response.patch but not response.patchType"
                            : "webhook returned response.patchType but not response.patch");
        }
        return response;
    }

    private static CallFailedException invalid(String why) {
        return new CallFailedException("received invalid webhook response: " + why);
    }

    private static JsonNode patch(JsonNode response) throws CallFailedException {
        try {
            return Json.parse(Base64.getDecoder().decode(Json.text(response, "patch")));
        } catch (IOException | IllegalArgumentException e) {
            throw new CallFailedException("received undecodable patch in webhook response: " + e.getMessage());
        }
    }

    /** A patch that cannot be applied fails the request under either failure policy. */
    private static ObjectNode patched(AdmissionRequest request, JsonNode patch) {
        ApiError.Subject about = request.kind().subject(Json.text(request.object(), "metadata", "name"));
        try {
            if (JsonPatches.apply(request.object(), patch, about) instanceof ObjectNode object) {
                return object;
            }
            throw ApiError.badRequest("the result of the webhook's patch is not a JSON object");
        } catch (ApiError e) {
            throw ApiError.internal(String.valueOf(e.getMessage()));
        }
    }
}
