package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Result of a write.
 *
 * @param object the current object, or its last state if it was removed
 * @param created whether the object was created
 * @param removed whether the object was removed, rather than waiting for finalizers or its grace period
 * @param warnings warnings for the client
 */
public record WriteResult(ObjectNode object, boolean created, boolean removed, List<String> warnings) {
    static WriteResult created(ObjectNode object, List<String> warnings) {
        return new WriteResult(object, true, false, warnings);
    }

    static WriteResult updated(ObjectNode object, List<String> warnings) {
        return new WriteResult(object, false, false, warnings);
    }

    static WriteResult removed(ObjectNode object) {
        return new WriteResult(object, false, true, List.of());
    }
}
