package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.nio.file.Path;

/** Volumes are stored with absolute paths. This class corrects them after the state directory was moved, copied or restored. */
final class VolumeLocations {
    private VolumeLocations() {}

    /** Points every volume to its directory in {@code folder}. Must run before the controllers and the kubelet read the volumes. */
    static void relocate(Resources resources, Path folder) {
        for (ObjectNode volume : resources.list(BuiltInKinds.PERSISTENT_VOLUME, "")) {
            String stored = Json.text(volume, "spec", "hostPath", "path");
            String name = stored.substring(stored.lastIndexOf('/') + 1);
            String actual = folder.toAbsolutePath().resolve(name).toString();
            if (KubeObject.name(volume).equals("pvc-" + Json.text(volume, "spec", "claimRef", "uid"))
                    && !stored.equals(actual)) {
                resources.edit(
                        BuiltInKinds.PERSISTENT_VOLUME,
                        "",
                        KubeObject.name(volume),
                        "",
                        WriteOptions.forManager("volume-controller"),
                        object -> Json.child(Json.child(object, "spec"), "hostPath")
                                .put("path", actual));
            }
        }
    }
}
