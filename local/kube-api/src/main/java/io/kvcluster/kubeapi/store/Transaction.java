package io.kvcluster.kubeapi.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/** Access to the store within one task, on the store thread. Returned objects must not be modified. */
public interface Transaction {
    Optional<ObjectNode> get(ObjectKey key);

    /** Lists a collection, ordered by namespace and name. An empty namespace selects all namespaces. */
    List<ObjectNode> list(String resource, String namespace);

    /** The revision of the last write. */
    long revision();

    /** Writes the object with the next revision as its resourceVersion; returns it as stored. */
    ObjectNode put(ObjectKey key, ObjectNode object);

    /** Removes an object if it exists. */
    void delete(ObjectKey key);
}
