package io.kvcluster.operator.observation;

import io.kvcluster.crd.KvClusterSpec;
import java.util.List;
import java.util.Optional;

/**
 * The spec that the operator acts on.
 *
 * @param spec the applied spec if it is valid, otherwise the last valid one; empty if none was ever valid
 * @param problems validation errors of the applied spec
 */
public record EffectiveSpec(Optional<KvClusterSpec> spec, List<String> problems) {
    public EffectiveSpec {
        problems = List.copyOf(problems);
    }
}
