package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Labels and annotations for all objects of a cluster. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record CommonMetadata(
        @JsonPropertyDescription(
                "Labels to add. The labels that the operator or the StatefulSet controller sets are reserved.")
        Map<String, String> labels,

        @JsonPropertyDescription(
                "Annotations to add, at most 32 KiB. Keys that start with kvcluster.io/ are reserved, as are those that bind a PVC to its volume.")
        Map<String, String> annotations) {

    public CommonMetadata {
        labels = sorted(labels);
        annotations = sorted(annotations);
    }

    /** The order must be the same in every process, because objects are compared by the hash of their JSON. */
    static <V> Map<String, V> sorted(@Nullable Map<String, V> entries) {
        return entries == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(entries));
    }
}
