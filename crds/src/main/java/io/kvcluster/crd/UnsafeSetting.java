package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A setting that gives up a guarantee of the defaults. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UnsafeSetting(
        @JsonPropertyDescription("The field of the spec.") String field,

        @JsonPropertyDescription("The value in effect, and what it allows to happen.")
        String risk,

        @JsonPropertyDescription("The change that removes the risk.")
        String remedy) {}
