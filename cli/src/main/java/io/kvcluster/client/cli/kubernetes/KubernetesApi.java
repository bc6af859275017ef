package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Access to the objects of one namespace. An {@link IOException} carries the API server's message. */
public interface KubernetesApi {
    /** Returns the selected namespace, for use in messages. It may run kubectl. */
    String namespace() throws IOException, InterruptedException;

    Optional<JsonNode> get(ObjectKind kind, String name) throws IOException, InterruptedException;

    List<JsonNode> list(ObjectKind kind) throws IOException, InterruptedException;

    /** Returns the objects that have all these labels. */
    default List<JsonNode> list(ObjectKind kind, Map<String, String> labels) throws IOException, InterruptedException {
        return list(kind).stream()
                .filter(object -> labels.entrySet().stream()
                        .allMatch(label -> label.getValue()
                                .equals(object.at("/metadata/labels")
                                        .path(label.getKey())
                                        .asText())))
                .toList();
    }

    /**
     * Creates an object and returns it as stored. Unknown fields are an error: a CRD of an earlier release would
     * otherwise drop {@code spec.bootstrap}, and an empty cluster would start.
     */
    JsonNode create(ObjectKind kind, ObjectNode object) throws IOException, InterruptedException;

    /** Applies a JSON merge patch and returns the object as stored. */
    JsonNode patch(ObjectKind kind, String name, ObjectNode patch) throws IOException, InterruptedException;

    /**
     * Returns the KvCluster with this name, or without a name the namespace's only one.
     *
     * @throws IOException if it does not exist
     */
    default JsonNode cluster(@Nullable String name) throws IOException, InterruptedException {
        String selected = name != null ? name : onlyCluster();
        Optional<JsonNode> found = get(ObjectKind.CLUSTER, selected);
        if (found.isEmpty()) {
            throw new IOException("KvCluster " + selected + " was not found in namespace " + namespace()
                    + "; check the name, or select another namespace with -n");
        }
        return found.get();
    }

    /**
     * Returns the name of the namespace's only KvCluster.
     *
     * @throws IllegalArgumentException if there are none or several
     */
    default String onlyCluster() throws IOException, InterruptedException {
        List<String> names =
                list(ObjectKind.CLUSTER).stream().map(ObjectKind::nameOf).toList();
        if (names.size() != 1) {
            throw new IllegalArgumentException(
                    names.isEmpty()
                            ? "namespace " + namespace()
                                    + " has no KvCluster; specify the cluster's name, or select another namespace with -n"
                            : "namespace " + namespace() + " has several clusters; specify one of: "
                                    + String.join(", ", names));
        }
        return names.getFirst();
    }
}
