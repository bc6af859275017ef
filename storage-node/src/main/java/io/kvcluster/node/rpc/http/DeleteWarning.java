package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.rpc.ClusterView;
import java.util.Set;

/** Warns in the response when a delete may leave the existing values of its key in place. */
record DeleteWarning(ClusterView cluster) {
    private static final Set<String> KEEP_CONCURRENT_VALUES = Set.of("Siblings", "Custom");

    /** Adds the member {@code warning} to the result of a delete without a context, if the cluster keeps concurrent values. */
    ObjectNode addTo(ObjectNode result, byte[] contextToken) {
        boolean keepsValues = contextToken.length == 0
                && cluster.ring()
                        .map(ring -> ring.getDefaults().getConflictResolution())
                        .filter(KEEP_CONCURRENT_VALUES::contains)
                        .isPresent();
        return keepsValues
                ? result.put(
                        "warning",
                        "this cluster keeps concurrent values, so a delete without a context may leave existing values in place. Read the key, and send its context with the delete")
                : result;
    }
}
