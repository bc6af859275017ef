package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;

/** Deletes the custom resources of a CRD that is being deleted, waits for their finalizers, then releases the CRD. */
final class CrdController implements Controller {
    private static final String CLEANUP = "customresourcecleanup.apiextensions.k8s.io";

    @Override
    public void reconcile(Resources resources) {
        for (ObjectNode definition : resources.list(BuiltInKinds.CUSTOM_RESOURCE_DEFINITION, "")) {
            if (!KubeObject.isDeleting(definition) || !KubeObject.hasFinalizer(definition, CLEANUP)) {
                continue;
            }
            boolean left = false;
            for (ResourceKind kind : resources.catalog().all().toList()) {
                if (kind.resource().equals(KubeObject.name(definition))) {
                    left |= deleteAll(resources, kind);
                }
            }
            if (!left) {
                resources.edit(
                        BuiltInKinds.CUSTOM_RESOURCE_DEFINITION,
                        "",
                        KubeObject.name(definition),
                        "",
                        WriteOptions.forManager("definition-controller"),
                        object -> KubeObject.removeString(Json.at(object, "metadata", "finalizers"), CLEANUP));
            }
        }
    }

    private static boolean deleteAll(Resources resources, ResourceKind kind) {
        resources.deleteAll(kind, "", object -> !KubeObject.isDeleting(object), DeleteOptions.DEFAULT);
        return !resources.list(kind, "").isEmpty();
    }
}
