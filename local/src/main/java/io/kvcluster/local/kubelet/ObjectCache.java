package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the ConfigMaps, Secrets and volumes that pods refer to, so that pods can restart while the API server is down.
 * Not thread-safe.
 */
final class ObjectCache {
    private Map<PodKey, ObjectNode> configMaps = Map.of();
    private Map<PodKey, ObjectNode> secrets = Map.of();
    private final Map<PodKey, String> pvcDirectories = new HashMap<>();
    private boolean changed;

    void refresh(Resources resources) {
        Map<PodKey, ObjectNode> newConfigMaps = byKey(resources, BuiltInKinds.CONFIG_MAP);
        Map<PodKey, ObjectNode> newSecrets = byKey(resources, BuiltInKinds.SECRET);
        changed |= !newConfigMaps.equals(configMaps) || !newSecrets.equals(secrets);
        configMaps = newConfigMaps;
        secrets = newSecrets;
        pvcDirectories.clear();
        for (ObjectNode volume : resources.list(BuiltInKinds.PERSISTENT_VOLUME, "")) {
            if (Json.text(volume, "status", "phase").equals("Bound")) {
                pvcDirectories.put(
                        new PodKey(
                                Json.text(volume, "spec", "claimRef", "namespace"),
                                Json.text(volume, "spec", "claimRef", "name")),
                        Json.text(volume, "spec", "hostPath", "path"));
            }
        }
    }

    private static Map<PodKey, ObjectNode> byKey(Resources resources, ResourceKind kind) {
        Map<PodKey, ObjectNode> all = new HashMap<>();
        resources.list(kind, "").forEach(object -> all.put(PodKey.of(object), object));
        return all;
    }

    /** Returns whether a ConfigMap or Secret has changed since the last call. */
    boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    Optional<ObjectNode> configMap(String namespace, String name) {
        return Optional.ofNullable(configMaps.get(new PodKey(namespace, name)));
    }

    Optional<ObjectNode> secret(String namespace, String name) {
        return Optional.ofNullable(secrets.get(new PodKey(namespace, name)));
    }

    /** Returns the directory of a PVC, or empty if the PVC is not bound. */
    Optional<String> pvcDirectory(String namespace, String name) {
        return Optional.ofNullable(pvcDirectories.get(new PodKey(namespace, name)));
    }
}
