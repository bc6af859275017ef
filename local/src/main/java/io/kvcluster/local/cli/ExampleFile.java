package io.kvcluster.local.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.local.ClusterName;
import io.kvcluster.local.LinkAddresses;
import io.kvcluster.local.LocalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates the objects in a YAML manifest. Existing objects are left unchanged. */
final class ExampleFile {
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private final Path file;
    private final List<ObjectNode> objects;

    /** @throws LocalException if the file cannot be read */
    ExampleFile(Path file) {
        this.file = file;
        this.objects = read(file);
    }

    /** Returns the file's KvClusters in its order. */
    List<ClusterName> clusters() {
        return objects.stream()
                .filter(ExampleFile::isCluster)
                .map(object -> new ClusterName(namespaceOf(object), Json.text(object, "metadata", "name")))
                .distinct()
                .toList();
    }

    /** @throws LocalException if the API server rejects an object */
    void create(Resources resources, LinkAddresses addresses) {
        for (ObjectNode object : objects) {
            ResourceKind kind = resources
                    .catalog()
                    .findByKind(Json.text(object, "apiVersion"), Json.text(object, "kind"))
                    .orElseThrow(() -> new LocalException(file + ": unknown kind " + Json.text(object, "kind")
                            + " in API version " + Json.text(object, "apiVersion")));
            if (isCluster(object)) {
                addresses.translate(object);
            }
            create(resources, kind, namespaceOf(object), object);
        }
    }

    private static boolean isCluster(ObjectNode object) {
        return Json.text(object, "kind").equals("KvCluster");
    }

    private static String namespaceOf(ObjectNode object) {
        String namespace = Json.text(object, "metadata", "namespace");
        return namespace.isEmpty() ? "default" : namespace;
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

    private void create(Resources resources, ResourceKind kind, String namespace, ObjectNode object) {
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
