package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** Makes a KvCluster a provisioned service of the Service Binding specification. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Binding(
        @JsonPropertyDescription("Name of the Secret, in the cluster's namespace.")
        String name) {}
