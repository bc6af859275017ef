package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** Timeouts for failure detection and member replacement. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Healing(
        @JsonPropertyDescription(
                "How long a member may be unreachable before it is reported as down. A duration from 2s to 10m, in ms, s or m.")
        @Default("5s")
        @Size(min = 2, max = 12) @Pattern("^[1-9][0-9]{0,8}(ms|s|m)$") @ValidationRule(
                value = "duration(self) >= duration('2s') && duration(self) <= duration('10m')",
                reason = "FieldValueInvalid",
                message = "spec.healing.downAfter must be from 2s to 10m",
                messageExpression = "'spec.healing.downAfter is ' + self + ' but must be from 2s to 10m'")
        String downAfter,

        @JsonPropertyDescription(
                "How long a member may be down before it is replaced. Its partitions move to other members, provided that at least replicationFactor members remain. If it returns after the replacement, its data is erased and it joins as a new member. A duration from 10s to 168h, in ms, s, m or h, and at least downAfter.")
        @Default("5m")
        @Size(min = 2, max = 12) @Pattern("^[1-9][0-9]{0,8}(ms|s|m|h)$") @ValidationRule(
                value = "duration(self) >= duration('10s') && duration(self) <= duration('168h')",
                reason = "FieldValueInvalid",
                message = "spec.healing.replaceAfter must be from 10s to 168h",
                messageExpression = "'spec.healing.replaceAfter is ' + self + ' but must be from 10s to 168h'")
        String replaceAfter) {
    public Healing(@Nullable String downAfter, @Nullable String replaceAfter) {
        this.downAfter = downAfter == null ? "5s" : downAfter;
        this.replaceAfter = replaceAfter == null ? "5m" : replaceAfter;
    }
}
