package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.store.Transaction;
import org.jspecify.annotations.Nullable;

/** A new namespace is Active and has a finalizer that blocks its removal until its contents are deleted. */
final class NamespaceStrategy implements KindStrategy {
    @Override
    public void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {
        ObjectNode metadata = Json.metadata(object);
        Json.child(metadata, "labels").put("kubernetes.io/metadata.name", Json.text(metadata, "name"));
        if (old == null) {
            Json.child(object, "spec").putArray("finalizers").add("kubernetes");
            Json.child(object, "status").put("phase", "Active");
        } else if (!Json.text(metadata, "deletionTimestamp").isEmpty()) {
            Json.child(object, "status").put("phase", "Terminating");
        }
    }

    @Override
    public boolean isDeletionBlocked(ObjectNode namespace) {
        return !Json.at(namespace, "spec", "finalizers").isEmpty();
    }
}
