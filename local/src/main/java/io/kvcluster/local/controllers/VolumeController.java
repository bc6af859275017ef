package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds each PVC to a pre-bound hostPath volume or to a new directory. Only a new directory is deleted with its PVC. A
 * PVC is kept while a pod uses it. Sizes and access modes are recorded but not enforced.
 */
final class VolumeController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeController.class);
    private static final String PVC_PROTECTION_FINALIZER = "kubernetes.io/pvc-protection";
    private static final String DEFAULT_CLASS = "local";
    private static final WriteOptions OPTIONS = WriteOptions.forManager("volume-controller");

    private final Path folder;

    private final EventRecorder events;
    /** The last reported obstacle of each unbound PVC, by UID. Every event triggers another reconciliation. */
    private final Map<String, String> obstacles = new HashMap<>();

    VolumeController(Path folder, EventRecorder events) {
        this.folder = folder.toAbsolutePath();
        this.events = events;
    }

    @Override
    public void reconcile(Resources resources) {
        List<ObjectNode> claims = resources.list(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "");
        obstacles.keySet().retainAll(claims.stream().map(KubeObject::uid).toList());
        for (ObjectNode claim : claims) {
            if (KubeObject.isDeleting(claim)) {
                release(resources, claim);
            } else if (!Json.text(claim, "status", "phase").equals("Bound")) {
                bind(resources, claim);
            } else {
                expand(resources, claim);
            }
        }
        for (ObjectNode volume : resources.list(BuiltInKinds.PERSISTENT_VOLUME, "")) {
            reclaim(resources, volume);
        }
    }

    private void bind(Resources resources, ObjectNode claim) {
        Optional<String> preBound = PreBoundVolumes.nameFor(claim, resources.list(BuiltInKinds.PERSISTENT_VOLUME, ""));
        if (preBound.isEmpty()) {
            markBound(resources, claim, provision(resources, claim));
            return;
        }
        String name = preBound.get();
        Optional<ObjectNode> volume = resources.find(BuiltInKinds.PERSISTENT_VOLUME, "", name);
        Optional<String> obstacle =
                volume.isEmpty() ? Optional.of("it does not exist") : PreBoundVolumes.obstacle(volume.get(), claim);
        if (obstacle.isEmpty()) {
            resources.edit(
                    BuiltInKinds.PERSISTENT_VOLUME,
                    "",
                    name,
                    "",
                    OPTIONS,
                    object -> Json.child(object, "spec").set("claimRef", reference(claim)));
            markBound(resources, claim, name);
        } else if (!obstacle.get().equals(obstacles.put(KubeObject.uid(claim), obstacle.get()))) {
            events.warning(claim, "FailedBinding", "cannot bind PersistentVolume " + name + ": " + obstacle.get());
        }
    }

    /** Creates a directory and its volume, and returns the volume's name. */
    private String provision(Resources resources, ObjectNode claim) {
        String name = "pvc-" + KubeObject.uid(claim);
        Path path = folder.resolve(KubeObject.namespace(claim) + "." + KubeObject.name(claim) + "."
                + KubeObject.uid(claim).substring(0, 8));
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        resources.create(BuiltInKinds.PERSISTENT_VOLUME, "", volume(claim, name, path), OPTIONS);
        return name;
    }

    private static void markBound(Resources resources, ObjectNode claim, String volumeName) {
        edit(resources, claim, "", object -> {
            ObjectNode spec = Json.child(object, "spec").put("volumeName", volumeName);
            if (volumeName.equals("pvc-" + KubeObject.uid(claim))) {
                spec.put("storageClassName", storageClass(claim));
            }
            if (!KubeObject.hasFinalizer(object, PVC_PROTECTION_FINALIZER)) {
                Json.childArray(Json.metadata(object), "finalizers").add(PVC_PROTECTION_FINALIZER);
            }
        });
        edit(resources, claim, "status", object -> {
            ObjectNode status = Json.child(object, "status");
            status.put("phase", "Bound");
            status.set("accessModes", Json.at(claim, "spec", "accessModes"));
            Json.child(status, "capacity").put("storage", size(claim));
        });
    }

    private static ObjectNode volume(ObjectNode claim, String name, Path path) {
        ObjectNode volume = Json.object();
        Json.metadata(volume).put("name", name);
        ObjectNode spec = volume.putObject("spec");
        spec.putObject("capacity").put("storage", size(claim));
        spec.set("accessModes", Json.at(claim, "spec", "accessModes"));
        spec.put("persistentVolumeReclaimPolicy", "Delete").put("storageClassName", storageClass(claim));
        spec.putObject("hostPath").put("path", path.toString());
        spec.set("claimRef", reference(claim));
        return volume;
    }

    private static ObjectNode reference(ObjectNode claim) {
        return Json.object()
                .put("apiVersion", "v1")
                .put("kind", "PersistentVolumeClaim")
                .put("namespace", KubeObject.namespace(claim))
                .put("name", KubeObject.name(claim))
                .put("uid", KubeObject.uid(claim));
    }

    private static String storageClass(JsonNode claim) {
        String asked = Json.text(claim, "spec", "storageClassName");
        return asked.isEmpty() ? DEFAULT_CLASS : asked;
    }

    private static String size(JsonNode claim) {
        return Json.text(claim, "spec", "resources", "requests", "storage");
    }

    private static void expand(Resources resources, ObjectNode claim) {
        if (!size(claim).equals(Json.text(claim, "status", "capacity", "storage"))) {
            String size = size(claim);
            resources.edit(
                    BuiltInKinds.PERSISTENT_VOLUME,
                    "",
                    Json.text(claim, "spec", "volumeName"),
                    "",
                    OPTIONS,
                    volume -> Json.child(Json.child(volume, "spec"), "capacity").put("storage", size));
            edit(
                    resources,
                    claim,
                    "status",
                    object ->
                            Json.child(Json.child(object, "status"), "capacity").put("storage", size));
        }
    }

    private static void release(Resources resources, ObjectNode claim) {
        boolean used = resources.list(BuiltInKinds.POD, KubeObject.namespace(claim)).stream()
                .anyMatch(pod -> uses(pod, KubeObject.name(claim)));
        if (!used && KubeObject.hasFinalizer(claim, PVC_PROTECTION_FINALIZER)) {
            edit(
                    resources,
                    claim,
                    "",
                    object -> KubeObject.removeString(
                            Json.at(object, "metadata", "finalizers"), PVC_PROTECTION_FINALIZER));
        }
    }

    private static boolean uses(JsonNode pod, String claim) {
        for (JsonNode volume : Json.at(pod, "spec", "volumes")) {
            if (Json.text(volume, "persistentVolumeClaim", "claimName").equals(claim)) {
                return true;
            }
        }
        return false;
    }

    private void reclaim(Resources resources, ObjectNode volume) {
        JsonNode ref = Json.at(volume, "spec", "claimRef");
        boolean claimed = resources
                .find(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, Json.text(ref, "namespace"), Json.text(ref, "name"))
                .filter(claim -> KubeObject.uid(claim).equals(Json.text(ref, "uid")))
                .isPresent();
        boolean released = !claimed && !Json.text(ref, "uid").isEmpty();
        String phase = claimed ? "Bound" : released ? "Released" : "Available";
        if (!phase.equals(Json.text(volume, "status", "phase"))) {
            resources.edit(
                    BuiltInKinds.PERSISTENT_VOLUME,
                    "",
                    KubeObject.name(volume),
                    "status",
                    OPTIONS,
                    object -> Json.child(object, "status").put("phase", phase));
        }
        if (released
                && Json.text(volume, "spec", "persistentVolumeReclaimPolicy").equals("Delete")) {
            remove(Path.of(Json.text(volume, "spec", "hostPath", "path")));
            resources.delete(
                    BuiltInKinds.PERSISTENT_VOLUME,
                    "",
                    KubeObject.name(volume),
                    DeleteOptions.ifUid(KubeObject.uid(volume)));
        }
    }

    /** Deletes a volume's directory, but only if it is a direct child of the volumes directory. */
    private void remove(Path path) {
        if (!folder.equals(path.getParent()) || !Files.exists(path)) {
            return;
        }
        try (Stream<Path> all = Files.walk(path)) {
            List<Path> deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
            for (Path each : deepestFirst) {
                Files.deleteIfExists(each);
            }
        } catch (IOException e) {
            LOG.warn("failed to remove directory {} of a deleted PVC: {}", path, e.getMessage());
        }
    }

    private static void edit(
            Resources resources, ObjectNode claim, String subresource, java.util.function.Consumer<ObjectNode> change) {
        resources.edit(
                BuiltInKinds.PERSISTENT_VOLUME_CLAIM,
                KubeObject.namespace(claim),
                KubeObject.name(claim),
                subresource,
                OPTIONS,
                change);
    }
}
