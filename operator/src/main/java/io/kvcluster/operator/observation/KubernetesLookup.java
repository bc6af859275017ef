package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Optional;

/** Looks up Kubernetes objects that a KvCluster does not own. A lookup that is not permitted returns false or empty. */
public interface KubernetesLookup {
    /** Returns whether the namespace assigns user IDs to its pods, as on OpenShift. */
    boolean assignsUserIds(String namespace);

    /** Returns a label of a Kubernetes node. */
    Optional<String> nodeLabel(String node, String key);

    /** Returns the message of the StatefulSet's latest event if that event is a failure to create a pod. */
    Optional<String> podCreationError(StatefulSet set);

    /** Returns a PVC, or empty if it does not exist. Throws if the API server does not respond, because absence changes the pod template. */
    Optional<ArchiveClaim> archiveClaim(String namespace, String name);
}
