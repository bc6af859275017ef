package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.NodeStatefulSet;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds memory and storage quantities, in spec.resources and spec.podTemplate, that are too small to be meant. */
public final class SizeRules {
    private static final long MEBIBYTE = 1024 * 1024;

    /** The node's heap alone takes at least 96 MiB. */
    private static final long NODE_MINIMUM = 128 * MEBIBYTE;

    private static final long NODE_SUPPORTED = 512 * MEBIBYTE;

    /** @param limitsNode whether this is a memory limit of the storage container */
    private record Size(String field, Quantity quantity, boolean limitsNode) {
        /** Kubernetes reads a size of 0 as none. */
        boolean isBelow(long bytes) {
            return amount().filter(amount -> amount.signum() != 0 && amount.compareTo(BigDecimal.valueOf(bytes)) < 0)
                    .isPresent();
        }

        Optional<BigDecimal> amount() {
            try {
                return Optional.of(Quantity.getAmountInBytes(quantity));
            } catch (RuntimeException _) {
                return Optional.empty();
            }
        }

        Optional<String> problem() {
            String is = field + " is " + quantity;
            if (amount().isEmpty()) {
                return Optional.of(is + " but must be a quantity such as 512Mi or 1Gi");
            }
            if (isBelow(MEBIBYTE)) {
                return Optional.of(
                        is
                                + ", which is less than 1Mi; write a size as in 512Mi, because 512 means bytes and 512m thousandths of a byte");
            }
            return limitsNode && isBelow(NODE_MINIMUM)
                    ? Optional.of(is + ", with which a node cannot start; set it to at least 512Mi")
                    : Optional.empty();
        }
    }

    private SizeRules() {}

    /**
     * Returns the validation errors.
     *
     * @param before the last valid spec. Its sizes stay valid, because an earlier release accepted them and the pods run with them.
     */
    static List<String> problems(KvClusterSpec spec, @Nullable KvClusterSpec before) {
        List<Size> accepted = before == null ? List.of() : sizes(before);
        return sizes(spec).stream()
                .filter(size -> !accepted.contains(size))
                .flatMap(size -> size.problem().stream())
                .toList();
    }

    /** Describes the sizes of a valid spec that are accepted, although they are below the documented minimum. */
    public static List<String> warnings(KvClusterSpec spec) {
        List<Size> sizes = sizes(spec);
        Optional<String> low = sizes.stream()
                .filter(Size::limitsNode)
                .reduce((_, overriding) -> overriding)
                .filter(size -> size.problem().isEmpty() && size.isBelow(NODE_SUPPORTED))
                .map(size -> size.field() + " is " + size.quantity()
                        + ", so a node under load may run out of memory; set it to at least 512Mi");
        return Stream.concat(sizes.stream().flatMap(size -> size.problem().stream()), low.stream())
                .toList();
    }

    private static List<Size> sizes(KvClusterSpec spec) {
        List<Size> sizes = new ArrayList<>();
        if (spec.resources() != null) {
            add(sizes, "spec.resources.requests", spec.resources().requests(), false);
            add(sizes, "spec.resources.limits", spec.resources().limits(), true);
        }
        PodSpec pod = spec.podTemplate() == null
                        || !NodeStatefulSet.overlayProblems(spec).isEmpty()
                ? null
                : Serialization.unmarshal(Serialization.asJson(spec.podTemplate()), PodTemplateSpec.class)
                        .getSpec();
        if (pod == null) {
            return sizes;
        }
        String path = "spec.podTemplate.spec.";
        add(sizes, path, pod.getResources(), false);
        pod.getInitContainers()
                .forEach(each ->
                        add(sizes, path + "initContainers[" + each.getName() + "].", each.getResources(), false));
        pod.getContainers()
                .forEach(each -> add(
                        sizes,
                        path + "containers[" + each.getName() + "].",
                        each.getResources(),
                        Names.CONTAINER.equals(each.getName())));
        // An emptyDir may rightly hold a few kilobytes, but never a fraction of a byte.
        pod.getVolumes()
                .forEach(volume -> Optional.ofNullable(volume.getEmptyDir())
                        .map(directory -> directory.getSizeLimit())
                        .filter(limit -> "m".equals(limit.getFormat()))
                        .ifPresent(limit -> sizes.add(new Size(
                                path + "volumes[" + volume.getName() + "].emptyDir.sizeLimit", limit, false))));
        return sizes;
    }

    private static void add(List<Size> sizes, String path, @Nullable ResourceRequirements resources, boolean node) {
        if (resources != null) {
            add(sizes, path + "resources.requests", resources.getRequests(), false);
            add(sizes, path + "resources.limits", resources.getLimits(), node);
        }
    }

    private static void add(
            List<Size> sizes, String path, @Nullable Map<String, Quantity> quantities, boolean limitsNode) {
        for (String name : List.of("memory", "ephemeral-storage")) {
            Quantity quantity = quantities == null ? null : quantities.get(name);
            if (quantity != null) {
                sizes.add(new Size(path + "." + name, quantity, limitsNode && name.equals("memory")));
            }
        }
    }
}
