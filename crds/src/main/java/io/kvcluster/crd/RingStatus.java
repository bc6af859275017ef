package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** Summary of the current ring. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RingStatus(
        @JsonPropertyDescription("Version of the ring, incremented with every change. 0 before the first ring exists.")
        long epoch,

        @JsonPropertyDescription(
                "Unique ID generated with the first ring. Every PVC of the cluster carries it as a label.")
        @Nullable String clusterId,

        @JsonPropertyDescription("Number of partitions.") int partitions,

        @JsonPropertyDescription("Number of partitions with fewer live replicas than the replication factor.")
        int underReplicatedPartitions) {}
