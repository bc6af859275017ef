package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** A ring member, or a pod that has yet to join. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record MemberStatus(
        @JsonPropertyDescription("Name of the pod.") String name,

        @JsonPropertyDescription("ID of the pod's data directory. Omitted until the node has reported it.") @Nullable String storeId,

        @JsonPropertyDescription("Zone of the pod, if any.") @Nullable String zone,

        @JsonPropertyDescription("Current address of the pod, if any.") @Nullable String address,

        @JsonPropertyDescription(
                "State in the ring: JOINING, NORMAL, LEAVING or REPLACED. LOST_STORE means that the pod no longer has the member's data directory. A pod that is not a member shows the phase that its node reports, or PENDING before the first report.")
        String state,

        @JsonPropertyDescription(
                "Whether the operator can reach the node, and the node still has the member's data directory.")
        boolean live,

        @JsonPropertyDescription("True while the node warms up after a start, and omitted otherwise.") @Nullable Boolean warmingUp,

        @JsonPropertyDescription("Time when live last changed.") @Nullable String since,

        @JsonPropertyDescription("Number of partitions that the ring assigns to the member.")
        int ownedPartitions,

        @JsonPropertyDescription("Ring epoch that the node last reported.") @Nullable Long epoch,

        @JsonPropertyDescription(
                "Reason why a live member is not fully serving: NotServing, ClockSkew, MembersDisconnected, DiskFull, ReplicasSuspect or LeaderUnreachable. Omitted if the member is healthy or not live.")
        @Nullable String problem) {}
