package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.LocalApi;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The value of {@code --directory}: an archive on this machine, which local mode mounts through a pre-bound volume.
 *
 * @param path the absolute path, without symbolic links as far as it exists
 */
record HostDirectory(LocalApi api, Path path) {
    /** Local mode does not enforce the size. */
    private static final String SIZE = "1Ti";

    /** @throws IllegalArgumentException outside local mode, or if the directory would be deleted with the cluster */
    static HostDirectory of(KubernetesApi api, Path directory) throws IOException {
        if (!(api instanceof LocalApi local)) {
            throw new IllegalArgumentException("--directory is '" + directory
                    + "', but is allowed only in local mode. On Kubernetes, use S3 or a ReadWriteMany PVC.");
        }
        Path path = resolve(directory.toAbsolutePath());
        if (path.startsWith(local.stateDirectory())) {
            throw new IllegalArgumentException("--directory is '" + directory
                    + "', but must be outside the state directory " + local.stateDirectory());
        }
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new IllegalArgumentException(
                    "--directory is '" + directory + "', but must be a directory, not a file");
        }
        return new HostDirectory(local, path);
    }

    private static Path resolve(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolve(parent).resolve(String.valueOf(path.getFileName())).normalize();
    }

    /** Returns the names of the namespace's PVCs that are bound to the directory. */
    List<String> claims() throws IOException, InterruptedException {
        List<String> claims = new ArrayList<>();
        for (JsonNode volume : api.list(ObjectKind.VOLUME)) {
            if (volume.at("/status/phase").asText().equals("Bound")
                    && volume.at("/spec/claimRef/namespace").asText().equals(api.namespace())
                    && resolve(Path.of(volume.at("/spec/hostPath/path").asText())
                                    .toAbsolutePath())
                            .equals(path)) {
                claims.add(volume.at("/spec/claimRef/name").asText());
            }
        }
        return claims;
    }

    /** Returns the name of a PVC for the directory. If none exists, adds a new volume and its PVC to the list. */
    String claim(List<ObjectNode> toCreate) throws IOException, InterruptedException {
        List<String> existing = claims();
        if (!existing.isEmpty()) {
            return existing.getFirst();
        }
        // A volume whose PVC was deleted cannot be bound again, so the name must be new.
        String name = "archive-" + UUID.randomUUID().toString().substring(0, 8);
        ObjectNode volume = sharedStorage(ObjectKind.VOLUME, name);
        volume.withObject("/spec/capacity").put("storage", SIZE);
        volume.withObject("/spec/hostPath").put("path", path.toString());
        ObjectNode claim = sharedStorage(ObjectKind.CLAIM, name);
        claim.withObject("/spec/resources/requests").put("storage", SIZE);
        claim.withObject("/spec").put("volumeName", name);
        toCreate.add(volume);
        toCreate.add(claim);
        return name;
    }

    private static ObjectNode sharedStorage(ObjectKind kind, String name) {
        ObjectNode object = kind.newObject(name);
        object.putObject("spec")
                .put("storageClassName", "")
                .putArray("accessModes")
                .add("ReadWriteMany");
        return object;
    }
}
