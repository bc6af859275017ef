package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** Injected faults for experiments. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record FaultInjection(
        @JsonPropertyDescription(
                "Delays replication from the leader to its followers by a random duration between min and max. Votes and heartbeats are not delayed.")
        @Nullable ReplicationDelay replicationDelay) {}
