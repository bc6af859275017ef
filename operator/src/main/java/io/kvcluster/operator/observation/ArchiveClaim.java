package io.kvcluster.operator.observation;

import java.util.List;

/**
 * The PVC of an archive, which the user owns.
 *
 * @param bindable whether it is bound, or is bound as soon as a pod uses it
 */
public record ArchiveClaim(List<String> accessModes, boolean terminating, boolean bindable) {
    public ArchiveClaim {
        accessModes = List.copyOf(accessModes);
    }
}
