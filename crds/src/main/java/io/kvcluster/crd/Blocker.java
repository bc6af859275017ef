package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** A condition that prevents the operator from making progress. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Blocker(
        @JsonPropertyDescription("Name of the check that blocks progress, in CamelCase.")
        String check,

        @JsonPropertyDescription("The affected object as Kind/name, or the affected field.")
        String object,

        @JsonPropertyDescription("Description of the problem.")
        String message,

        @JsonPropertyDescription("Time when the problem was first observed.") @Nullable String since,

        @JsonPropertyDescription("The interval or event after which the operator checks again.") @Nullable String nextCheck,

        @JsonPropertyDescription("The action or event that resolves the problem.")
        String remedy) {}
