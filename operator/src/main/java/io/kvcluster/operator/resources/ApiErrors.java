package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;

/** Describes a failed request to the API server for events and the status. The client library's own text is only logged. */
public final class ApiErrors {
    private ApiErrors() {}

    public static String describe(KubernetesClientException e) {
        Status status = e.getStatus();
        // The client makes up a Status for a response without one, such as a proxy's error page, and flags it.
        if (status != null
                && status.getMessage() != null
                && !status.getAdditionalProperties().containsKey("CLIENT_STATUS_FLAG")) {
            return status.getMessage();
        }
        return e.getCode() > 0
                ? "the API server returned HTTP status " + e.getCode()
                : "the API server did not respond";
    }
}
