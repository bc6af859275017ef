package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The contents of {@code kv restore --file}.
 *
 * @param dependencies the other objects, such as the Secret or the PVC of the archive
 */
record Manifest(ObjectNode cluster, List<ObjectNode> dependencies) {
    /** @throws IllegalArgumentException unless the file has exactly one KvCluster, and only kinds that it can depend on */
    static Manifest read(Path file) throws IOException {
        List<ObjectNode> clusters = new ArrayList<>();
        List<ObjectNode> dependencies = new ArrayList<>();
        for (JsonNode document : documents(file)) {
            ObjectKind kind = ObjectKind.of(document)
                    .filter(each -> each != ObjectKind.BACKUP)
                    .orElseThrow(
                            () -> new IllegalArgumentException(
                                    file + " has an object with apiVersion '"
                                            + document.path("apiVersion").asText()
                                            + "' and kind '"
                                            + document.path("kind").asText()
                                            + "', but may have only a KvCluster, Secrets, ConfigMaps, PersistentVolumes and PersistentVolumeClaims"));
            if (!document.at("/metadata/name").isTextual()
                    || document.has("spec") && !document.path("spec").isObject()) {
                throw new IllegalArgumentException(
                        file + " has a " + kind + " without metadata.name, or whose spec is not an object");
            }
            (kind == ObjectKind.CLUSTER ? clusters : dependencies).add(withoutServerFields((ObjectNode) document));
        }
        if (clusters.size() != 1) {
            throw new IllegalArgumentException(
                    file + " has " + clusters.size() + " KvClusters, but must have exactly one");
        }
        return new Manifest(clusters.getFirst(), dependencies);
    }

    /** Returns the namespaces that the objects name. */
    List<String> namespaces() {
        return Stream.concat(Stream.of(cluster), dependencies.stream())
                .map(object -> object.at("/metadata/namespace").asText())
                .filter(namespace -> !namespace.isEmpty())
                .toList();
    }

    private static List<JsonNode> documents(Path file) throws IOException {
        try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file);
                MappingIterator<JsonNode> documents =
                        new YAMLMapper().readerFor(JsonNode.class).readValues(in)) {
            return documents.readAll().stream()
                    .filter(document -> document != null
                            && !document.isNull()
                            && !(document.isTextual() && document.asText().isEmpty()))
                    .flatMap(document -> document.path("kind").asText().equals("List")
                            ? document.path("items").valueStream()
                            : Stream.of(document))
                    .toList();
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(file + " is not valid YAML: " + e.getOriginalMessage(), e);
        }
    }

    /** Makes the output of {@code kubectl get -o yaml} usable. */
    private static ObjectNode withoutServerFields(ObjectNode object) {
        object.remove("status");
        object.withObject("/metadata").retain("name", "namespace", "labels", "annotations");
        return object;
    }
}
