package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import java.time.Clock;
import java.time.Duration;

/** Deletes events after one hour, as kube-apiserver does. */
final class EventExpiry implements Controller {
    private static final Duration TTL = Duration.ofHours(1);

    private final Clock clock;

    EventExpiry(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void reconcile(Resources resources) {
        String oldest = clock.instant().minus(TTL).toString();
        for (ObjectNode event : resources.list(BuiltInKinds.EVENT, "")) {
            String last = Json.text(event, "lastTimestamp");
            String seen = last.isEmpty() ? Json.text(event, "metadata", "creationTimestamp") : last;
            if (seen.compareTo(oldest) < 0) {
                resources.delete(
                        BuiltInKinds.EVENT, KubeObject.namespace(event), KubeObject.name(event), DeleteOptions.DEFAULT);
            }
        }
    }
}
