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
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code kv restore --file}.
 *
 * @param dependencies the objects to create first, such as the Namespace and the Secret or the PVC of the archive
 * @param skipped the remaining objects, as KIND/NAME
 */
record Manifest(ObjectNode cluster, List<ObjectNode> dependencies, List<String> skipped) {
    /**
     * @param name selects the KvCluster if the file has several
     * @throws IllegalArgumentException if the file is invalid, or does not identify one KvCluster
     */
    static Manifest read(Path file, @Nullable String name) throws IOException {
        List<JsonNode> documents = documents(file);
        JsonNode cluster = selectCluster(file, documents, name);
        List<ObjectNode> dependencies = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (JsonNode document : documents) {
            if (isDependency(document, namespaceOf(cluster))) {
                dependencies.add(
                        is(ObjectKind.NAMESPACE, document) ? 0 : dependencies.size(), creatable(file, document));
            } else if (!document.equals(cluster)) {
                skipped.add(document.path("kind").asText("(no kind)") + "/" + ObjectKind.nameOf(document));
            }
        }
        return new Manifest(creatable(file, cluster), dependencies, skipped);
    }

    private static JsonNode selectCluster(Path file, List<JsonNode> documents, @Nullable String name) {
        List<JsonNode> clusters =
                documents.stream().filter(each -> is(ObjectKind.CLUSTER, each)).toList();
        if (clusters.isEmpty()) {
            throw new IllegalArgumentException(file + " must have a KvCluster with apiVersion kvcluster.io/v1beta1");
        }
        List<JsonNode> selected = clusters.stream()
                .filter(each -> clusters.size() == 1 || ObjectKind.nameOf(each).equals(name))
                .toList();
        if (selected.size() != 1) {
            throw new IllegalArgumentException(
                    file + " has " + clusters.size() + " KvClusters, so CLUSTER must name exactly one of: "
                            + clusters.stream().map(ObjectKind::nameOf).collect(Collectors.joining(", ")));
        }
        return selected.getFirst();
    }

    private static boolean isDependency(JsonNode object, String namespace) {
        String own = is(ObjectKind.NAMESPACE, object) ? ObjectKind.nameOf(object) : namespaceOf(object);
        return ObjectKind.of(object)
                        .filter(kind -> kind != ObjectKind.CLUSTER && kind != ObjectKind.BACKUP)
                        .isPresent()
                && (namespace.isEmpty() || own.isEmpty() || own.equals(namespace));
    }

    private static boolean is(ObjectKind kind, JsonNode object) {
        return ObjectKind.of(object).equals(Optional.of(kind));
    }

    private static String namespaceOf(JsonNode object) {
        return object.at("/metadata/namespace").asText("");
    }

    private static ObjectNode creatable(Path file, JsonNode object) {
        if (!object.at("/metadata/name").isTextual()
                || (object.has("spec") && !object.path("spec").isObject())) {
            throw new IllegalArgumentException(file + " has a "
                    + object.path("kind").asText() + " without metadata.name, or whose spec is not an object");
        }
        return withoutServerFields((ObjectNode) object);
    }

    /** Returns the namespaces that the objects name. */
    List<String> namespaces() {
        return Stream.concat(Stream.of(cluster), dependencies.stream())
                .map(Manifest::namespaceOf)
                .filter(namespace -> !namespace.isEmpty())
                .toList();
    }

    private static List<JsonNode> documents(Path file) throws IOException {
        try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file);
                MappingIterator<JsonNode> documents =
                        new YAMLMapper().readerFor(JsonNode.class).readValues(in)) {
            return documents.readAll().stream().flatMap(Manifest::objects).toList();
        } catch (JsonProcessingException e) {
            String line = e.getLocation() == null
                    ? ""
                    : " near line " + e.getLocation().getLineNr();
            throw new IllegalArgumentException(file + " is not valid YAML" + line, e);
        }
    }

    /** Unwraps lists, and drops empty documents. */
    private static Stream<JsonNode> objects(@Nullable JsonNode document) {
        if (document == null || (document.isEmpty() && document.asText("").isEmpty())) {
            return Stream.empty();
        }
        return document.path("kind").asText().endsWith("List") && document.has("items")
                ? document.path("items").valueStream().flatMap(Manifest::objects)
                : Stream.of(document);
    }

    /** Makes the output of {@code kubectl get -o yaml} usable. */
    private static ObjectNode withoutServerFields(ObjectNode object) {
        object.remove("status");
        object.withObject("/metadata").retain("name", "namespace", "labels", "annotations");
        return object;
    }
}
