package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.kind.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** All webhooks in call order. Immutable: a configuration change creates a new instance. */
public final class Webhooks {
    /**
     * API group of webhook configurations. Writes to it bypass webhooks; otherwise a failing webhook could never be
     * removed.
     */
    private static final String EXEMPT_GROUP = "admissionregistration.k8s.io";

    private final List<Webhook> all;

    private Webhooks(List<Webhook> all) {
        this.all = List.copyOf(all);
    }

    /** @param configurations every MutatingWebhookConfiguration, ordered by name */
    public static Webhooks of(List<ObjectNode> configurations) {
        List<Webhook> all = new ArrayList<>();
        for (JsonNode configuration : configurations) {
            configuration.path("webhooks").forEach(webhook -> all.add(new Webhook(webhook)));
        }
        return new Webhooks(all);
    }

    /** Returns whether any webhook has a rule for this kind and subresource. */
    public boolean hasRuleFor(ResourceKind kind, String subresource) {
        return !kind.group().equals(EXEMPT_GROUP)
                && all.stream().anyMatch(webhook -> webhook.hasRuleFor(kind, subresource));
    }

    /**
     * Calls the matching webhooks in order, passing each the result of the previous one, and returns the final object.
     * Blocks.
     *
     * @param uids supplies a new UID for each call
     * @throws ApiError if a webhook denies the request or a required call fails
     */
    public ObjectNode review(AdmissionRequest proposal, Supplier<String> uids, Consumer<String> warnings) {
        AdmissionRequest current = proposal;
        for (Webhook webhook : all) {
            if (webhook.matches(current)) {
                current = current.with(webhook.review(current, uids.get(), warnings));
            }
        }
        return current.object();
    }
}
