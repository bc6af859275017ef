package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.List;
import java.util.Optional;

/** Finds the existing PersistentVolume that a PVC must use instead of a new directory. */
final class PreBoundVolumes {
    private PreBoundVolumes() {}

    /** Returns the name of the volume that the PVC names, or else of a volume that is reserved for it. */
    static Optional<String> nameFor(JsonNode claim, List<ObjectNode> volumes) {
        String named = Json.text(claim, "spec", "volumeName");
        return named.isEmpty()
                ? volumes.stream()
                        .filter(volume -> isReservedFor(volume, claim))
                        .map(KubeObject::name)
                        .findFirst()
                : Optional.of(named);
    }

    /** Returns the reason why the volume cannot be bound to the PVC, or empty if it can. */
    static Optional<String> obstacle(JsonNode volume, JsonNode claim) {
        JsonNode ref = Json.at(volume, "spec", "claimRef");
        if (ref.isObject() && !isReservedFor(volume, claim)) {
            return Optional.of("it belongs to another or an earlier PVC " + Json.text(ref, "namespace") + "/"
                    + Json.text(ref, "name") + "; remove its spec.claimRef to reuse it");
        }
        String path = Json.text(volume, "spec", "hostPath", "path");
        return path.startsWith("/")
                ? Optional.empty()
                : Optional.of("spec.hostPath.path is '" + path + "', but local mode requires an absolute path");
    }

    private static boolean isReservedFor(JsonNode volume, JsonNode claim) {
        JsonNode ref = Json.at(volume, "spec", "claimRef");
        String uid = Json.text(ref, "uid");
        return Json.text(ref, "namespace").equals(KubeObject.namespace(claim))
                && Json.text(ref, "name").equals(KubeObject.name(claim))
                && (uid.isEmpty() || uid.equals(KubeObject.uid(claim)));
    }
}
