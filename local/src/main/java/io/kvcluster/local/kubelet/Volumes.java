package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Provides a directory for each volume of a pod. Mounting requires privileges, so mount paths in the pod's environment
 * and arguments are rewritten to these directories.
 */
final class Volumes {
    private final Path folder;

    /** @param folder parent directory of the pod's ephemeral volumes */
    Volumes(Path folder) {
        this.folder = folder;
    }

    /**
     * Prepares all volumes of the pod.
     *
     * @return the directory for each mount path of the container
     * @throws ContainerStartException if a PVC is not bound yet, a referenced object is missing, or a volume type is
     *     not supported
     */
    Map<String, Path> prepare(JsonNode pod, JsonNode container, ObjectCache objects)
            throws ContainerStartException, IOException {
        Map<String, Path> byName = new HashMap<>();
        for (JsonNode volume : Json.at(pod, "spec", "volumes")) {
            byName.put(Json.text(volume, "name"), prepare(PodKey.of(pod), volume, objects));
        }
        Map<String, Path> mounts = new TreeMap<>(Comparator.reverseOrder());
        for (JsonNode mount : container.path("volumeMounts")) {
            Path path = byName.get(Json.text(mount, "name"));
            if (path == null) {
                throw new ContainerStartException(
                        "CreateContainerConfigError", "volume " + Json.text(mount, "name") + " does not exist");
            }
            String below = Json.text(mount, "subPath");
            mounts.put(Json.text(mount, "mountPath").replaceAll("/+$", ""), path.resolve(below));
        }
        return mounts;
    }

    private Path prepare(PodKey pod, JsonNode volume, ObjectCache objects) throws ContainerStartException, IOException {
        String name = Json.text(volume, "name");
        if (volume.has("persistentVolumeClaim")) {
            String claim = Json.text(volume, "persistentVolumeClaim", "claimName");
            String path = objects.pvcDirectory(pod.namespace(), claim)
                    .orElseThrow(() -> new ContainerStartException(
                            "ContainerCreating", "persistentvolumeclaim \"" + claim + "\" is not bound"));
            return Files.createDirectories(Path.of(path));
        }
        Path path = Files.createDirectories(folder.resolve(name));
        if (volume.has("configMap") || volume.has("secret")) {
            write(pod, volume, path, objects);
        } else if (!volume.has("emptyDir")) {
            throw new ContainerStartException(
                    "CreateContainerConfigError",
                    "volume " + name
                            + ": local mode supports only emptyDir, configMap, secret and persistentVolumeClaim");
        }
        return path;
    }

    /** Updates the files of ConfigMap and Secret volumes. Call it after one of those objects has changed. */
    void refresh(JsonNode pod, ObjectCache objects) throws IOException {
        for (JsonNode volume : Json.at(pod, "spec", "volumes")) {
            if (volume.has("configMap") || volume.has("secret")) {
                try {
                    write(PodKey.of(pod), volume, folder.resolve(Json.text(volume, "name")), objects);
                } catch (ContainerStartException e) {
                    // The object was deleted. As in Kubernetes, a running container keeps its files.
                }
            }
        }
    }

    private static void write(PodKey pod, JsonNode volume, Path path, ObjectCache objects)
            throws ContainerStartException, IOException {
        boolean secret = volume.has("secret");
        JsonNode source = volume.path(secret ? "secret" : "configMap");
        String name = Json.text(source, secret ? "secretName" : "name");
        Optional<ObjectNode> object =
                secret ? objects.secret(pod.namespace(), name) : objects.configMap(pod.namespace(), name);
        if (object.isEmpty() && !source.path("optional").asBoolean(false)) {
            throw new ContainerStartException(
                    "ContainerCreating", (secret ? "secret" : "configmap") + " \"" + name + "\" not found");
        }
        Map<String, byte[]> files = new HashMap<>();
        object.ifPresent(found -> collect(found, secret, source.path("items"), files));
        AtomicDirectory.write(path, files);
    }

    private static void collect(ObjectNode object, boolean secret, JsonNode items, Map<String, byte[]> files) {
        Map<String, byte[]> all = new HashMap<>();
        object.path("data").properties().forEach(entry -> {
            String text = entry.getValue().asText();
            all.put(entry.getKey(), secret ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8));
        });
        object.path("binaryData")
                .properties()
                .forEach(entry -> all.put(
                        entry.getKey(),
                        Base64.getDecoder().decode(entry.getValue().asText())));
        if (items.isEmpty()) {
            files.putAll(all);
            return;
        }
        for (JsonNode item : items) {
            byte[] content = all.get(Json.text(item, "key"));
            if (content != null) {
                files.put(Json.text(item, "path"), content);
            }
        }
    }

    /** Deletes the pod's ephemeral volumes. */
    void remove() throws IOException {
        AtomicDirectory.delete(folder);
    }

    /** Replaces a leading mount path in the value with its directory. The longest matching mount path wins. */
    static String rewrite(String value, Map<String, Path> mounts) {
        for (Map.Entry<String, Path> mount : mounts.entrySet()) {
            String path = mount.getKey();
            if (value.equals(path) || value.startsWith(path + "/")) {
                return mount.getValue() + value.substring(path.length());
            }
        }
        return value;
    }
}
