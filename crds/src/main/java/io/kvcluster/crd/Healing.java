package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import org.jspecify.annotations.Nullable;

/** Timeouts for failure detection and member replacement. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Healing(
        @JsonPropertyDescription(
                "How long a member may be unreachable before it is reported as down. A duration from 2s to 10m.")
        @Default("5s")
        @DurationRange(min = "2s", max = "10m")
        String downAfter,

        @JsonPropertyDescription(
                "How long a member may be down before it is replaced. Its partitions move to other members, provided that at least replicationFactor members remain. If it returns after the replacement, its data is erased and it joins as a new member. A duration from 10s to 168h, and at least downAfter.")
        @Default("5m")
        @DurationRange(min = "10s", max = "168h")
        String replaceAfter) {
    public Healing(@Nullable String downAfter, @Nullable String replaceAfter) {
        this.downAfter = downAfter == null ? "5s" : downAfter;
        this.replaceAfter = replaceAfter == null ? "5m" : replaceAfter;
    }
}
