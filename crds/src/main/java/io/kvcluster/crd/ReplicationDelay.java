package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bounds of the injected replication delay, with overrides for individual followers. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ReplicationDelay(
        @JsonPropertyDescription("Minimum delay, from 0ms to 10s. Defaults to 0ms.")
        @Nullable @DurationRange(min = "0ms", max = "10s")
        String min,

        @JsonPropertyDescription("Maximum delay, from 0ms to 10s. Defaults to min.")
        @Nullable @DurationRange(min = "0ms", max = "10s")
        String max,

        @JsonPropertyDescription("Overrides for up to 7 individual followers.") @Size(max = 7) List<MemberDelay> members) {

    @SuppressWarnings("ConstantValue") // The list may be absent from the JSON.
    public ReplicationDelay {
        members = members == null ? List.of() : List.copyOf(members);
    }

    /** The delay bounds of one follower. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record MemberDelay(
            @JsonPropertyDescription("Name of the follower's pod.") @Size(min = 1, max = 63) String name,

            @JsonPropertyDescription("Minimum delay for this follower, from 0ms to 10s. Defaults to 0ms.")
            @Nullable @DurationRange(min = "0ms", max = "10s")
            String min,

            @JsonPropertyDescription(
                    "Maximum delay for this follower, from 0ms to 10s. Defaults to this follower's min.")
            @Nullable @DurationRange(min = "0ms", max = "10s")
            String max) {}
}
