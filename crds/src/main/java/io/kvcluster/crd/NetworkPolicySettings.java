package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;

/** The settings of the NetworkPolicy. The sources are free-form, because pruning a misspelled field would widen them. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record NetworkPolicySettings(
        @JsonPropertyDescription(
                "The sources that may connect to the client ports, in the format of ingress.from in a NetworkPolicy: podSelector, namespaceSelector or ipBlock. The cluster's pods and the operator are always admitted. If the list is empty or omitted, no other source is.")
        List<Map<String, Object>> from) {

    @SuppressWarnings("ConstantValue") // The list may be absent from the JSON.
    public NetworkPolicySettings {
        from = from == null ? List.of() : List.copyOf(from);
    }
}
