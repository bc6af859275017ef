package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.util.List;

/**
 * Creates the default service account of each namespace. For a terminating namespace, deletes its contents and then
 * removes its finalizer.
 */
final class NamespaceController implements Controller {
    private static final WriteOptions OPTIONS = WriteOptions.forManager("namespace-controller");

    @Override
    public void reconcile(Resources resources) {
        for (ObjectNode namespace : resources.list(BuiltInKinds.NAMESPACE, "")) {
            if (KubeObject.isDeleting(namespace)) {
                deleteContents(resources, namespace);
            } else if (resources
                    .find(BuiltInKinds.SERVICE_ACCOUNT, KubeObject.name(namespace), "default")
                    .isEmpty()) {
                ObjectNode account = Json.object();
                Json.metadata(account).put("name", "default");
                resources.create(BuiltInKinds.SERVICE_ACCOUNT, KubeObject.name(namespace), account, OPTIONS);
            }
        }
    }

    private static void deleteContents(Resources resources, ObjectNode namespace) {
        String name = KubeObject.name(namespace);
        boolean left = false;
        for (ResourceKind kind :
                resources.catalog().all().filter(ResourceKind::namespaced).toList()) {
            List<ObjectNode> objects = resources.list(kind, name);
            objects.stream()
                    .filter(object -> !KubeObject.isDeleting(object))
                    .forEach(object -> resources.delete(kind, name, KubeObject.name(object), DeleteOptions.DEFAULT));
            left |= !resources.list(kind, name).isEmpty();
        }
        if (!left) {
            resources.edit(
                    BuiltInKinds.NAMESPACE,
                    "",
                    name,
                    "",
                    OPTIONS,
                    object -> Json.child(object, "spec").putArray("finalizers"));
        }
    }
}
