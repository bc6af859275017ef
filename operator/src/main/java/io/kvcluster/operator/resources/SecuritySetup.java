package io.kvcluster.operator.resources;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Map;
import java.util.Set;

/**
 * The effect of a cluster's security state on its StatefulSets, Services and NetworkPolicy.
 *
 * @param mounted whether the pod template mounts the security volume
 * @param restartsPods whether pods without the volume are outdated
 * @param https whether the nodes open their HTTPS ports
 * @param delaysFirstPods whether the StatefulSets must wait for the Secrets
 * @param annotations the modes and the stage to record on the StatefulSets
 */
public record SecuritySetup(
        boolean mounted,
        boolean restartsPods,
        boolean https,
        boolean delaysFirstPods,
        Map<String, String> annotations) {
    public static final String CLIENT_AUTH = "kvcluster.io/client-auth";
    public static final String PEER_TLS = "kvcluster.io/peer-tls";

    /** The annotations that record the modes. The PVCs get them too, because they outlive the cluster. */
    public static final Set<String> MODES = Set.of(CLIENT_AUTH, PEER_TLS);

    public static final SecuritySetup NONE = new SecuritySetup(false, false, false, false, Map.of());

    public SecuritySetup {
        annotations = ImmutableSortedMap.copyOf(annotations);
    }

    /** Returns whether clientAuth is Required, by the spec or by default. The nodes may not enforce it yet. */
    public boolean requiresClientAuth() {
        return "Required".equals(annotations.get(CLIENT_AUTH));
    }
}
