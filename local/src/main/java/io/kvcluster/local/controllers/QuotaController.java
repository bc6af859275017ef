package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;

/**
 * Updates the status of ResourceQuotas. The status is informational: the API server recounts objects on every create.
 */
final class QuotaController implements Controller {
    private static final WriteOptions OPTIONS = WriteOptions.forManager("kube-controller-manager");

    @Override
    public void reconcile(Resources resources) {
        for (ObjectNode quota : resources.list(BuiltInKinds.RESOURCE_QUOTA, "")) {
            ObjectNode status = resources.quotaStatus(quota);
            if (!Json.normalised(status).equals(quota.path("status"))) {
                resources.edit(
                        BuiltInKinds.RESOURCE_QUOTA,
                        KubeObject.namespace(quota),
                        KubeObject.name(quota),
                        "status",
                        OPTIONS,
                        object -> object.set("status", status));
            }
        }
    }
}
