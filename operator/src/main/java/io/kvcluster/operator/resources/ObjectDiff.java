package io.kvcluster.operator.resources;

import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares a desired object with the actual one. Every desired field must match; additional fields are ignored. A field
 * that is no longer desired changes the hash annotation, which triggers a server-side apply that removes it.
 *
 * <p>If admission control modifies an object on every write, a fingerprint of the result is stored on the object and
 * accepted as a match. Otherwise the operator would rewrite it endlessly.
 */
public final class ObjectDiff {
    private ObjectDiff() {}

    /** Returns a copy of the desired object, annotated with its own hash. */
    public static <T extends HasMetadata> T withHash(T desired) {
        T sealed = Serialization.clone(desired);
        String hash = hash(Serialization.asJson(desired));
        Map<String, String> annotations = new LinkedHashMap<>();
        if (sealed.getMetadata().getAnnotations() != null) {
            annotations.putAll(sealed.getMetadata().getAnnotations());
        }
        annotations.put(Labels.DESIRED_HASH, hash);
        sealed.getMetadata().setAnnotations(annotations);
        return sealed;
    }

    /**
     * Returns the path of the first differing field, or empty if the object matches or differs only by accepted
     * admission changes.
     */
    public static Optional<String> of(HasMetadata desired, HasMetadata actual) {
        return between(desired, actual).filter(_ -> !isAdmitted(desired, actual));
    }

    /**
     * Returns the path of the first field that admission control changed. Empty if there is none or the response has a
     * different desired hash.
     */
    public static Optional<String> byAdmission(HasMetadata sent, HasMetadata response) {
        return hasSameHash(sent, response) ? between(sent, response) : Optional.empty();
    }

    /**
     * Returns the desired object, annotated with the fingerprint of its admitted form. An object in that form counts as
     * matching.
     */
    public static <T extends HasMetadata> T withAdmissionMark(T sent, HasMetadata response) {
        T marked = Serialization.clone(sent);
        Map<String, String> annotations =
                new LinkedHashMap<>(marked.getMetadata().getAnnotations());
        annotations.put(Labels.ADMITTED, fingerprint(sent, response));
        marked.getMetadata().setAnnotations(annotations);
        return marked;
    }

    private static boolean isAdmitted(HasMetadata desired, HasMetadata actual) {
        String mark = annotation(actual, Labels.ADMITTED);
        return !mark.isEmpty() && hasSameHash(desired, actual) && mark.equals(fingerprint(desired, actual));
    }

    /** Returns whether the operator last applied exactly this desired object, so that any difference is not its own. */
    public static boolean hasSameHash(HasMetadata desired, HasMetadata actual) {
        String hash = annotation(desired, Labels.DESIRED_HASH);
        return !hash.isEmpty() && hash.equals(annotation(actual, Labels.DESIRED_HASH));
    }

    private static String annotation(HasMetadata object, String name) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }

    private static String fingerprint(HasMetadata desired, HasMetadata actual) {
        return hash(Serialization.asJson(project(desiredFields(desired), toMap(actual))));
    }

    /** Projects the actual value onto the fields of the desired value. */
    private static @Nullable Object project(@Nullable Object wanted, @Nullable Object found) {
        if (wanted instanceof Map<?, ?> map && found instanceof Map<?, ?> other) {
            Map<String, @Nullable Object> common = new TreeMap<>();
            map.forEach((key, value) -> common.put(String.valueOf(key), project(value, other.get(key))));
            return common;
        }
        if (wanted instanceof List<?> list && found instanceof List<?> other && list.size() == other.size()) {
            List<@Nullable Object> common = new ArrayList<>();
            for (int i = 0; i < list.size(); i++) {
                common.add(project(list.get(i), other.get(i)));
            }
            return common;
        }
        return found;
    }

    private static Optional<String> between(HasMetadata desired, HasMetadata actual) {
        return all(desired, actual).stream().findFirst();
    }

    /** Returns the paths of all differing fields. */
    public static List<String> all(HasMetadata desired, HasMetadata actual) {
        List<String> paths = new ArrayList<>();
        collect("", desiredFields(desired), toMap(actual), paths);
        return paths;
    }

    /** Omits uid and resourceVersion, which are write preconditions. */
    private static Map<?, ?> desiredFields(HasMetadata desired) {
        Map<?, ?> fields = toMap(desired);
        if (fields.get("metadata") instanceof Map<?, ?> metadata) {
            metadata.remove("resourceVersion");
            metadata.remove("uid");
        }
        return fields;
    }

    private static Map<?, ?> toMap(HasMetadata object) {
        return Serialization.unmarshal(Serialization.asJson(object), Map.class);
    }

    static String hash(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 16);
    }

    private static void collect(String path, @Nullable Object wanted, @Nullable Object found, List<String> paths) {
        if (wanted instanceof Map<?, ?> map) {
            Map<?, ?> other = found instanceof Map<?, ?> is ? is : Map.of();
            map.forEach((key, value) -> collect(path + "." + key, value, other.get(key), paths));
        } else if (wanted instanceof List<?> list) {
            List<?> other = found instanceof List<?> is ? is : List.of();
            if (other.size() != list.size()) {
                paths.add(path);
                return;
            }
            for (int i = 0; i < list.size(); i++) {
                collect(path + "[" + i + "]", list.get(i), other.get(i), paths);
            }
        } else if (!same(wanted, found)) {
            paths.add(path);
        }
    }

    private static boolean same(@Nullable Object wanted, @Nullable Object found) {
        if (Objects.equals(wanted, found)) {
            return true;
        }
        // The API server treats an empty string as an absent field, and normalizes quantities.
        if (wanted == null || "".equals(wanted)) {
            return found == null || "".equals(found);
        }
        return wanted instanceof String text && found instanceof String other && sameQuantity(text, other);
    }

    private static boolean sameQuantity(String wanted, String found) {
        try {
            return Quantity.getAmountInBytes(Quantity.parse(wanted))
                            .compareTo(Quantity.getAmountInBytes(Quantity.parse(found)))
                    == 0;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
