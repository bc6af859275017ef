package io.kvcluster.operator.resources;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.google.common.base.Throwables;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges spec.podTemplate into the operator's template, like a Kubernetes strategic merge patch. Maps merge by field,
 * null removes a field, lists with a merge key merge by that key, and other lists are replaced.
 */
final class PodOverlay {
    private static final Map<String, String> MERGE_KEYS = Map.ofEntries(
            Map.entry("containers", "name"),
            Map.entry("initContainers", "name"),
            Map.entry("ephemeralContainers", "name"),
            Map.entry("env", "name"),
            Map.entry("volumes", "name"),
            Map.entry("imagePullSecrets", "name"),
            Map.entry("volumeMounts", "mountPath"),
            Map.entry("volumeDevices", "devicePath"),
            Map.entry("ports", "containerPort"),
            Map.entry("hostAliases", "ip"),
            Map.entry("topologySpreadConstraints", "topologyKey"));

    private static final Pattern LABEL_VALUE = Pattern.compile("([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?");

    private PodOverlay() {}

    static PodTemplateSpec merge(PodTemplateSpec base, @Nullable Map<String, Object> overlay) {
        if (overlay == null || overlay.isEmpty()) {
            return base;
        }
        Map<?, ?> plain = Serialization.unmarshal(Serialization.asJson(base), Map.class);
        return Serialization.unmarshal(Serialization.asJson(mergeMaps(plain, overlay)), PodTemplateSpec.class);
    }

    /** Returns the overlay's validation errors, each naming the field. */
    static List<String> problems(@Nullable Map<String, Object> overlay) {
        List<String> problems = new ArrayList<>();
        PodTemplateSpec read;
        try {
            read = Serialization.unmarshal(
                    Serialization.asJson(overlay == null ? Map.of() : overlay), PodTemplateSpec.class);
        } catch (RuntimeException e) {
            return List.of("spec.podTemplate is not a pod template: " + wrongField(e));
        }
        unknown(problems, "spec.podTemplate", read.getAdditionalProperties());
        if (read.getMetadata() != null) {
            unknown(problems, "spec.podTemplate.metadata", read.getMetadata().getAdditionalProperties());
            Objects.requireNonNullElse(read.getMetadata().getLabels(), Map.<String, String>of()).keySet().stream()
                    .filter(PodOverlay::isOwn)
                    .forEach(key -> problems.add("spec.podTemplate.metadata.labels names " + key
                            + ", but kvcluster.io labels are reserved for the operator"));
            Objects.requireNonNullElse(read.getMetadata().getAnnotations(), Map.<String, String>of()).keySet().stream()
                    .filter(key -> !key.equals(Labels.RESTART_REQUEST))
                    .filter(PodOverlay::isOwn)
                    .forEach(key -> problems.add("spec.podTemplate.metadata.annotations names " + key
                            + ", but kvcluster.io annotations are reserved for the operator"));
        }
        if (read.getMetadata() != null) {
            Objects.requireNonNullElse(read.getMetadata().getLabels(), Map.<String, String>of())
                    .forEach((key, value) -> require(
                            problems,
                            LABEL_VALUE
                                    .matcher(Objects.requireNonNullElse(value, ""))
                                    .matches(),
                            "spec.podTemplate.metadata.labels." + key + " is " + value
                                    + " but a label's value has at most 63 letters, digits, -, _ and ., and begins and ends with a"
                                    + " letter or digit"));
        }
        if (read.getSpec() != null) {
            unknown(problems, "spec.podTemplate.spec", read.getSpec().getAdditionalProperties());
            read.getSpec().getContainers().forEach(container -> containerProblems(problems, container));
            read.getSpec().getVolumes().stream()
                    .filter(volume -> NodeStatefulSet.OWN_VOLUMES.contains(volume.getName()))
                    .forEach(volume -> problems.add("spec.podTemplate.spec.volumes names " + volume.getName()
                            + ", but that volume is reserved for the operator"));
        }
        return problems;
    }

    private static void containerProblems(List<String> problems, Container container) {
        String path = "spec.podTemplate.spec.containers[" + container.getName() + "]";
        unknown(problems, path, container.getAdditionalProperties());
        if (container.getName() == null || container.getName().isEmpty()) {
            problems.add("spec.podTemplate.spec.containers has a container without a name; the storage container is "
                    + Names.CONTAINER);
        }
        if (!Names.CONTAINER.equals(container.getName())) {
            require(
                    problems,
                    container.getImage() != null && !container.getImage().isBlank(),
                    path
                            + " has no image, which an additional container requires; to change the storage container, use the name "
                            + Names.CONTAINER);
            return;
        }
        if (container.getImage() != null) {
            problems.add(path + ".image is " + container.getImage() + ", but the image is set by spec.image");
        }
        if (!container.getCommand().isEmpty() || !container.getArgs().isEmpty()) {
            problems.add(path + " sets command or args, but the storage container's command cannot be overridden");
        }
        container
                .getEnv()
                .forEach(env -> NodeSettings.problem(env).ifPresent(problem -> problems.add(path + ".env " + problem)));
        container.getPorts().stream()
                .filter(port -> port.getContainerPort() != null
                        && List.of(Ports.CLIENT, Ports.PEER, Ports.HTTP, Ports.LEADER_GRPC, Ports.LEADER_HTTP)
                                .contains(port.getContainerPort()))
                .forEach(port -> problems.add(path + ".ports names " + port.getContainerPort()
                        + ", but that port is reserved for the operator"));
        container.getVolumeMounts().stream()
                .filter(mount -> NodeStatefulSet.OWN_VOLUMES.contains(mount.getName()))
                .forEach(mount -> problems.add(path + ".volumeMounts names " + mount.getName()
                        + ", but that volume is reserved for the operator"));
    }

    private static void require(List<String> problems, boolean holds, String problem) {
        if (!holds) {
            problems.add(problem);
        }
    }

    private static boolean isOwn(String key) {
        return key.startsWith("kvcluster.io/");
    }

    private static void unknown(List<String> problems, String path, @Nullable Map<String, Object> fields) {
        if (fields != null) {
            fields.keySet().forEach(field -> problems.add(path + "." + field + " is not a pod template field"));
        }
    }

    private static Map<String, Object> mergeMaps(Map<?, ?> base, Map<?, ?> overlay) {
        Map<String, Object> merged = new LinkedHashMap<>();
        base.forEach((key, value) -> merged.put((String) key, value));
        overlay.forEach((key, value) -> {
            String field = (String) key;
            Object before = merged.get(field);
            if (value == null) {
                merged.remove(field);
            } else if (value instanceof Map<?, ?> map) {
                merged.put(field, mergeMaps(before instanceof Map<?, ?> old ? old : Map.of(), map));
            } else if (value instanceof List<?> list
                    && before instanceof List<?> old
                    && MERGE_KEYS.containsKey(field)) {
                merged.put(field, mergeLists(old, list, Objects.requireNonNull(MERGE_KEYS.get(field))));
            } else {
                merged.put(field, value);
            }
        });
        return merged;
    }

    private static List<Object> mergeLists(List<?> base, List<?> overlay, String key) {
        List<Object> merged = new ArrayList<>(base);
        for (Object item : overlay) {
            int at = indexOf(merged, item, key);
            if (at < 0) {
                merged.add(item);
            } else {
                merged.set(at, mergeMaps((Map<?, ?>) merged.get(at), (Map<?, ?>) item));
            }
        }
        return merged;
    }

    private static int indexOf(List<Object> items, Object wanted, String key) {
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof Map<?, ?> item
                    && wanted instanceof Map<?, ?> other
                    && Objects.equals(item.get(key), other.get(key))) {
                return i;
            }
        }
        return -1;
    }

    static String wrongField(RuntimeException e) {
        String path = Throwables.getCausalChain(e).stream()
                .flatMap(cause -> cause instanceof JsonMappingException mapping ? Stream.of(mapping) : Stream.empty())
                .limit(1)
                .flatMap(mapping -> mapping.getPath().stream())
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                .collect(Collectors.joining());
        return "spec.podTemplate" + path + " has the wrong type; kubectl explain pod" + path.replaceAll("\\[\\d+]", "")
                + " shows the expected one";
    }
}
