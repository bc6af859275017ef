package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.kind.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** All webhooks in the order of their calls. Immutable: a changed configuration makes new ones. */
public final class Webhooks {
    /** The group of the configurations. No webhook sees these: a failing one could never be removed. */
    private static final String OWN_GROUP = "admissionregistration.k8s.io";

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

    /** Whether any webhook is configured for such writes. */
    public boolean concern(ResourceKind kind, String subresource) {
        return !kind.group().equals(OWN_GROUP) && all.stream().anyMatch(webhook -> webhook.concerns(kind, subresource));
    }

    /**
     * The object after all webhooks; each gets the result of the one before. Waits for their answers.
     *
     * @param uids a new uid for each call
     * @throws ApiError when one refuses the request, or cannot be called
     */
    public ObjectNode review(Proposal proposal, Supplier<String> uids, Consumer<String> warnings) {
        Proposal now = proposal;
        for (Webhook webhook : all) {
            if (webhook.wants(now)) {
                now = now.with(webhook.review(now, uids.get(), warnings));
            }
        }
        return now.object();
    }
}
