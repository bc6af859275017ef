package io.kvcluster.operator.resources;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.CommonMetadata;
import io.kvcluster.crd.KvClusterSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes spec.commonMetadata into the metadata of objects.
 *
 * <p>Server-side apply removes the entries that the spec no longer has. An object that the operator does not apply, such as a
 * pod, a PVC or a Secret, lists their keys in {@link Labels#COMMON_METADATA} instead, as {@code LABEL,LABEL;ANNOTATION;HASH}.
 */
public record CommonEntries(Map<String, String> labels, Map<String, String> annotations) {
    private static final CommonEntries NONE = new CommonEntries(Map.of(), Map.of());

    public CommonEntries {
        labels = ImmutableSortedMap.copyOf(labels);
        annotations = ImmutableSortedMap.copyOf(annotations);
    }

    public static CommonEntries of(KvClusterSpec spec) {
        CommonMetadata common = spec.commonMetadata();
        return common == null ? NONE : new CommonEntries(common.labels(), common.annotations());
    }

    /** Returns the entries that {@link #update} wrote into this metadata, with their present values. */
    public static CommonEntries recordedIn(ObjectMeta metadata) {
        return new CommonEntries(
                Maps.filterKeys(orEmpty(metadata.getLabels()), recordedKeys(metadata, 0)::contains),
                Maps.filterKeys(orEmpty(metadata.getAnnotations()), recordedKeys(metadata, 1)::contains));
    }

    /** Returns the entries whose keys this metadata does not use. */
    CommonEntries absentFrom(ObjectMeta metadata) {
        return new CommonEntries(
                Maps.filterKeys(labels, key -> !orEmpty(metadata.getLabels()).containsKey(key)),
                Maps.filterKeys(
                        annotations, key -> !orEmpty(metadata.getAnnotations()).containsKey(key)));
    }

    /** Returns the entries for a PVC, whose Argo CD options must keep protecting it. */
    public CommonEntries forClaims() {
        Map<String, String> completed = new TreeMap<>(annotations);
        completed.putAll(Maps.filterKeys(PruneProtection.missingFrom(annotations), annotations::containsKey));
        return new CommonEntries(labels, completed);
    }

    /** Adds the entries to a desired object for server-side apply. Its own entries take precedence. */
    public <T extends HasMetadata> T addTo(T desired) {
        CommonEntries added = absentFrom(desired.getMetadata());
        desired.setMetadata(new ObjectMetaBuilder(desired.getMetadata())
                .addToLabels(added.labels)
                .addToAnnotations(added.annotations)
                .build());
        return desired;
    }

    /** Returns a copy of the metadata that has these entries instead of the recorded ones, and records them. */
    public ObjectMeta update(ObjectMeta metadata) {
        Map<String, String> newLabels = new LinkedHashMap<>(orEmpty(metadata.getLabels()));
        Map<String, String> newAnnotations = new LinkedHashMap<>(orEmpty(metadata.getAnnotations()));
        // Users can edit the record, so it must not name the entries by which the operator finds its objects.
        newLabels.keySet().removeIf(key -> recordedKeys(metadata, 0).contains(key) && !Labels.isOwn(key));
        newAnnotations.keySet().removeIf(key -> recordedKeys(metadata, 1).contains(key) && !Labels.isOwn(key));
        newAnnotations.remove(Labels.COMMON_METADATA);
        newLabels.putAll(labels);
        newAnnotations.putAll(annotations);
        if (!equals(NONE)) {
            newAnnotations.put(Labels.COMMON_METADATA, record());
        }
        return new ObjectMetaBuilder(metadata)
                .withLabels(newLabels)
                .withAnnotations(newAnnotations)
                .build();
    }

    /** Returns whether {@link #update} would change nothing. */
    public boolean areCurrentIn(ObjectMeta metadata) {
        return recordIn(metadata).equals(record()) && equals(recordedIn(metadata));
    }

    /** Returns the path of an entry that was written and has since been changed by another client. */
    public Optional<String> changedIn(ObjectMeta metadata) {
        if (!recordIn(metadata).equals(record())) {
            return Optional.empty();
        }
        CommonEntries found = recordedIn(metadata);
        return firstChanged(labels, found.labels)
                .map(key -> ".metadata.labels." + key)
                .or(() -> firstChanged(annotations, found.annotations).map(key -> ".metadata.annotations." + key));
    }

    private static Optional<String> firstChanged(Map<String, String> wanted, Map<String, String> found) {
        return wanted.keySet().stream()
                .filter(key -> !Objects.equals(wanted.get(key), found.get(key)))
                .findFirst();
    }

    /** The hash distinguishes a new value in the spec from a manual change of the object. */
    private String record() {
        return equals(NONE)
                ? ""
                : String.join(",", labels.keySet()) + ";" + String.join(",", annotations.keySet()) + ";"
                        + ObjectDiff.hash(Serialization.asJson(List.of(labels, annotations)));
    }

    private static String recordIn(ObjectMeta metadata) {
        return orEmpty(metadata.getAnnotations()).getOrDefault(Labels.COMMON_METADATA, "");
    }

    private static List<String> recordedKeys(ObjectMeta metadata, int part) {
        List<String> parts = Splitter.on(';').splitToList(recordIn(metadata));
        return part < parts.size() ? Splitter.on(',').splitToList(parts.get(part)) : List.of();
    }

    private static Map<String, String> orEmpty(@Nullable Map<String, String> entries) {
        return entries == null ? Map.of() : entries;
    }
}
