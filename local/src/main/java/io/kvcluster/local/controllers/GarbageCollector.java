package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements cascading deletion. Background: deletes objects whose owners no longer exist. Foreground: deletes the
 * dependents, then releases the owner. Orphan: removes the owner references, then releases the owner.
 */
final class GarbageCollector implements Controller {
    private static final String FOREGROUND = "foregroundDeletion";
    private static final String ORPHAN = "orphan";
    private static final WriteOptions OPTIONS = WriteOptions.forManager("garbage-collector");

    private record TypedObject(ResourceKind kind, ObjectNode object) {
        String namespace() {
            return KubeObject.namespace(object);
        }

        String name() {
            return KubeObject.name(object);
        }
    }

    @Override
    public void reconcile(Resources resources) {
        Map<String, TypedObject> byUid = new HashMap<>();
        resources
                .listAll()
                .forEach((kind, objects) ->
                        objects.forEach(object -> byUid.put(KubeObject.uid(object), new TypedObject(kind, object))));
        for (TypedObject found : List.copyOf(byUid.values())) {
            JsonNode owners = Json.at(found.object(), "metadata", "ownerReferences");
            if (!owners.isEmpty() && !KubeObject.isDeleting(found.object())) {
                collect(resources, found, owners, byUid);
            }
        }
        for (TypedObject found : byUid.values()) {
            if (KubeObject.isDeleting(found.object())) {
                removeFinalizerIfDone(resources, found, byUid);
            }
        }
    }

    private static void collect(
            Resources resources, TypedObject found, JsonNode owners, Map<String, TypedObject> byUid) {
        boolean anyLeft = false;
        boolean waitedFor = false;
        for (JsonNode reference : owners) {
            TypedObject owner = byUid.get(Json.text(reference, "uid"));
            if (owner != null) {
                anyLeft = true;
                waitedFor |=
                        KubeObject.isDeleting(owner.object()) && KubeObject.hasFinalizer(owner.object(), FOREGROUND);
                if (KubeObject.isDeleting(owner.object()) && KubeObject.hasFinalizer(owner.object(), ORPHAN)) {
                    removeOwnerReference(resources, found, KubeObject.uid(owner.object()));
                    return;
                }
            }
        }
        if (!anyLeft || waitedFor && owners.size() == 1) {
            resources.delete(
                    found.kind(), found.namespace(), found.name(), DeleteOptions.ifUid(KubeObject.uid(found.object())));
        }
    }

    private static void removeOwnerReference(Resources resources, TypedObject found, String ownerUid) {
        resources.edit(found.kind(), found.namespace(), found.name(), "", OPTIONS, object -> {
            if (Json.at(object, "metadata", "ownerReferences") instanceof ArrayNode references) {
                for (int i = references.size() - 1; i >= 0; i--) {
                    if (Json.text(references.get(i), "uid").equals(ownerUid)) {
                        references.remove(i);
                    }
                }
            }
        });
    }

    private static void removeFinalizerIfDone(Resources resources, TypedObject owner, Map<String, TypedObject> byUid) {
        for (String finalizer : List.of(FOREGROUND, ORPHAN)) {
            boolean held =
                    byUid.values().stream().anyMatch(found -> KubeObject.isOwnedBy(found.object(), owner.object()));
            if (KubeObject.hasFinalizer(owner.object(), finalizer) && !held) {
                resources.edit(
                        owner.kind(),
                        owner.namespace(),
                        owner.name(),
                        "",
                        OPTIONS,
                        object -> KubeObject.removeString(Json.at(object, "metadata", "finalizers"), finalizer));
                return;
            }
        }
    }
}
