package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** A part of the recovery window in which a restore or an undo may refuse a time. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RecoveryGap(
        @JsonPropertyDescription(
                "Last restorable time before the gap. Omitted while the start of the window is unknown.")
        @Nullable String from,

        @JsonPropertyDescription("First time after the gap that is known to be restorable.")
        String to,

        @JsonPropertyDescription(
                "Interrupted if archiving stalled or stopped, or Unobserved if the operator has no reports for that time.")
        String reason) {
    public static final String INTERRUPTED = "Interrupted";
    public static final String UNOBSERVED = "Unobserved";
}
