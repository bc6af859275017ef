package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress of a running ring change. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Operation(
        @JsonPropertyDescription(
                "Kind of change: ScaleUp, ScaleDown, ChangeCopies (replication factor), ChangeQuorums, ChangeMode, Replace or Rebalance.")
        String type,

        @JsonPropertyDescription("Description of the desired state.")
        String goal,

        @JsonPropertyDescription("Number of partitions that are currently moving.")
        int partitionsMoving,

        @JsonPropertyDescription("Number of partition replicas that have been copied.")
        int copiesDone,

        @JsonPropertyDescription("Total number of partition replicas to copy, as currently known.")
        int copiesTotal,

        @JsonPropertyDescription("Estimated bytes left to copy.")
        long bytesLeft,

        @JsonPropertyDescription("Estimated total bytes to copy: the highest value that bytesLeft has had.")
        long bytesTotal,

        @JsonPropertyDescription(
                "Lowest number of existing replicas that any partition has during the operation. Moving a partition does not reduce its replica count.")
        int lowestCopies,

        @JsonPropertyDescription("Pods that are joining the ring.")
        List<String> joining,

        @JsonPropertyDescription("Members that are leaving the ring.")
        List<String> leaving,

        @JsonPropertyDescription("Reason why the next step is waiting. Omitted while a step is running.") @Nullable String blockedBy,

        @JsonPropertyDescription("Time when the operation started.") @Nullable String since) {

    @SuppressWarnings("ConstantValue") // The lists are absent from a status written by an earlier release.
    public Operation {
        joining = joining == null ? List.of() : List.copyOf(joining);
        leaving = leaving == null ? List.of() : List.copyOf(leaving);
    }
}
