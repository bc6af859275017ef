package io.kvcluster.local.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.local.LocalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates the objects in a YAML manifest. Existing objects are left unchanged. */
final class ExampleFile {
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private ExampleFile() {}

    /** Namespace and name of a KvCluster. */
    record ClusterName(String namespace, String name) {}

    /**
     * @return the first KvCluster in the file, if any
     * @throws LocalException if the file cannot be read or the API server rejects an object
     */
    static Optional<ClusterName> create(Path file, Resources resources) {
        List<ClusterName> clusters = new ArrayList<>();
        for (ObjectNode object : read(file)) {
            String namespace = Json.text(object, "metadata", "namespace").isEmpty()
                    ? "default"
                    : Json.text(object, "metadata", "namespace");
            ResourceKind kind = resources
                    .catalog()
                    .findByKind(Json.text(object, "apiVersion"), Json.text(object, "kind"))
                    .orElseThrow(() -> new LocalException(file + ": unknown kind " + Json.text(object, "kind")
                            + " in API version " + Json.text(object, "apiVersion")));
            create(file, resources, kind, namespace, object);
            if (kind.kind().equals("KvCluster")) {
                clusters.add(new ClusterName(namespace, Json.text(object, "metadata", "name")));
            }
        }
        return clusters.stream().findFirst();
    }

    private static List<ObjectNode> read(Path file) {
        try {
            return Json.parseYamlDocuments(Files.readString(file));
        } catch (JsonProcessingException e) {
            throw new LocalException(file + ": " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new LocalException("cannot read " + file + ": " + e, e);
        }
    }

    private static void create(Path file, Resources resources, ResourceKind kind, String namespace, ObjectNode object) {
        try {
            // Set the last-applied annotation so that a later "kubectl apply" can compute a three-way merge.
            ObjectNode metadata = Json.metadata(object);
            Json.child(metadata, "annotations");
            if (kind.namespaced()) {
                metadata.put("namespace", namespace);
            }
            String applied = new String(Json.write(object), StandardCharsets.UTF_8) + "\n";
            Json.child(metadata, "annotations").put(LAST_APPLIED, applied);
            resources.create(
                    kind,
                    kind.namespaced() ? namespace : "",
                    object,
                    new WriteOptions(false, "kubectl-client-side-apply", false, WriteOptions.UnknownFields.STRICT));
        } catch (ApiError e) {
            if (!e.reason().equals("AlreadyExists")) {
                throw new LocalException(file + ": " + e.getMessage(), e);
            }
        }
    }
}
