package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The options that decide which of the source's settings a restored cluster gets (ADR 60). A replacement of the source
 * keeps them all. A copy must neither admit the source's clients nor take the source's place anywhere.
 */
final class InheritanceOptions {
    private static final List<String> ACCESS = List.of("security.access", "security.clientCa", "security.tls");

    /** The Service's settings include node ports, and the annotations that claim a DNS name or an address. */
    private static final List<String> EXCLUSIVE = List.of("link", "backup", "service");

    private static final String OPERATOR_ANNOTATIONS = "kvcluster.io/";
    private static final String REPLACES_SOURCE = OPERATOR_ANNOTATIONS + "replaces-source";

    @Option(
            names = "--copy",
            description =
                    "Restore a copy, although the new cluster has the name in --file. Use it for another namespace or Kubernetes cluster.")
    private boolean copy;

    @Option(
            names = "--keep-access",
            description =
                    "Give a copy the source's access rules, client CA and server certificate, so that it accepts the source's tokens.")
    private boolean keepAccess;

    boolean requestsCopy() {
        return copy;
    }

    /** Removes the source's settings from a copy, and the objects that only they need. */
    void applyToCopy(ObjectNode cluster, List<ObjectNode> dependencies, PrintWriter err) {
        List<String> omitted = present(cluster, keepAccess ? EXCLUSIVE : all());
        List<String> values = new ArrayList<>();
        for (String field : omitted) {
            JsonPointer pointer = pointer(field);
            texts(cluster.withObject(pointer.head()).remove(pointer.last().getMatchingProperty()))
                    .forEach(values::add);
        }
        values.removeAll(texts(cluster.path("spec")).toList());
        dependencies.removeIf(object ->
                ObjectKind.of(object).orElseThrow() == ObjectKind.SECRET && values.contains(ObjectKind.nameOf(object)));
        // One of them is the source's last valid spec, to which the operator would fall back.
        if (cluster.at("/metadata/annotations") instanceof ObjectNode annotations) {
            annotations.properties().removeIf(entry -> entry.getKey().startsWith(OPERATOR_ANNOTATIONS));
        }
        if (!omitted.isEmpty()) {
            err.println(ObjectKind.nameOf(cluster) + " is a copy, so it does not get the source's " + names(omitted)
                    + "."
                    + (omitted.stream().anyMatch(ACCESS::contains)
                            ? " Give it its own access rules, or add --keep-access to accept the source's credentials."
                            : ""));
        }
    }

    /**
     * Reports the access that a replacement keeps. Only the archive knows the source's namespace, so the operator is
     * asked to compare it.
     */
    void applyToReplacement(ObjectNode cluster, PrintWriter err) {
        List<String> access = present(cluster, ACCESS);
        if (!access.isEmpty()) {
            err.println(ObjectKind.nameOf(cluster) + " replaces its source and keeps " + names(access)
                    + ", so the applications' credentials stay valid. For a copy without them, add --copy.");
        }
        if (!present(cluster, all()).isEmpty()) {
            cluster.withObject("/metadata/annotations").put(REPLACES_SOURCE, "true");
        }
    }

    private static List<String> all() {
        return Stream.concat(ACCESS.stream(), EXCLUSIVE.stream()).toList();
    }

    /** An empty list counts as absent, because it is the default of the access rules. */
    private static List<String> present(JsonNode cluster, List<String> fields) {
        return fields.stream()
                .filter(field -> {
                    JsonNode value = cluster.at(pointer(field));
                    return !value.isMissingNode() && !(value.isArray() && value.isEmpty());
                })
                .toList();
    }

    private static JsonPointer pointer(String field) {
        return JsonPointer.compile("/spec/" + field.replace('.', '/'));
    }

    private static String names(List<String> fields) {
        return "spec." + String.join(", spec.", fields);
    }

    private static Stream<String> texts(JsonNode node) {
        return node.isTextual() ? Stream.of(node.asText()) : node.valueStream().flatMap(InheritanceOptions::texts);
    }
}
