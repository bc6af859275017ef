package io.kvcluster.node.simulation;

import java.util.List;
import java.util.Optional;

/** Validates the client history of one key. */
interface KeyCheck {
    /**
     * Returns the first violation, if any.
     *
     * @param operations the operations on the key, in invocation order
     */
    Optional<String> violation(List<SimOperation> operations);
}
