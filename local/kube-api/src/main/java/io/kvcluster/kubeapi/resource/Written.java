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
public record Written(ObjectNode object, boolean created, boolean removed, List<String> warnings) {
    static Written created(ObjectNode object, List<String> warnings) {
        return new Written(object, true, false, warnings);
    }

    static Written updated(ObjectNode object, List<String> warnings) {
        return new Written(object, false, false, warnings);
    }

    static Written removed(ObjectNode object) {
        return new Written(object, false, true, List.of());
    }
}
