package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;

/** Requests and limits of the storage container. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Resources(
        @JsonPropertyDescription("Resources reserved for the container, such as cpu: 500m and memory: 1Gi.")
        Map<String, Quantity> requests,

        @JsonPropertyDescription(
                "Maximum resources of the container. The node sizes its memory from limits.memory and needs at least 512Mi.")
        Map<String, Quantity> limits) {
    public Resources {
        requests = CommonMetadata.sorted(requests);
        limits = CommonMetadata.sorted(limits);
    }
}
