package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The link that is in effect. It differs from {@code spec.link} while a change is held. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record LinkState(
        @JsonPropertyDescription(
                "ID of the link, which is the same in both clusters. It is the value for the annotation kvcluster.io/unlink. Omitted on a secondary that has not reached its primary yet.")
        @Nullable String id,

        @JsonPropertyDescription("Primary or Secondary.") Link.Role role,

        @JsonPropertyDescription("The address at which the nodes contact the other cluster.")
        String address,

        @JsonPropertyDescription("The key prefixes under which both clusters accept writes.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> multiWriterPrefixes,

        @JsonPropertyDescription(
                "The current default for writes: Async or Sync. It is Async until the initial copy is complete.")
        Link.Replication replication,

        @JsonPropertyDescription("Name of the cluster that last responded at the address.") @Nullable String remoteCluster,

        @JsonPropertyDescription(
                "ID of the other cluster. Omitted until the first successful handshake. Afterwards, the link accepts no other cluster.")
        @Nullable String remoteClusterId,

        @JsonPropertyDescription(
                "Replication lag of the slowest partition in either direction, rounded down to 0, 5, 10 or 30 seconds, to 1, 2, 5, 10 or 30 minutes, or to whole hours. The metric kvstore_link_lag_seconds has the exact value. Omitted until the initial copy is complete, and while the lag is unknown.")
        @Nullable Long lagSeconds,

        @JsonPropertyDescription(
                "Number of partitions whose initial copy is complete. Omitted on a primary until all are.")
        @Nullable Integer copiedPartitions,

        @JsonPropertyDescription("Number of partitions.") Integer partitions) {
    /** The type of the condition that describes the link. The other constants are its reasons. */
    public static final String CONDITION = "Linked";

    public static final String INITIAL_COPY = "InitialCopy";
    public static final String IN_SYNC = "InSync";
    public static final String LAGGING = "Lagging";
    public static final String DRAINED = "Drained";
    public static final String PAUSED = "Paused";
    public static final String DISCONNECTED = "Disconnected";
    public static final String REFUSED = "Refused";
    public static final String RECOPYING = "Recopying";
    public static final String DIVERGED = "Diverged";

    @SuppressWarnings("ConstantValue") // The list may be absent from the JSON.
    public LinkState {
        multiWriterPrefixes = multiWriterPrefixes == null ? List.of() : List.copyOf(multiWriterPrefixes);
    }
}
