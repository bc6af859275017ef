package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Owner;
import java.util.Locale;

/** Describes a name conflict with an object that has another owner. The operator never modifies that object. */
final class NameConflict {
    private NameConflict() {}

    static Wait waitFor(HasMetadata cluster, HasMetadata found) {
        String kind = found.getKind();
        String name = found.getMetadata().getName();
        String clusterName = cluster.getMetadata().getName();
        String resource = kind.toLowerCase(Locale.ROOT) + " " + name + " -n "
                + cluster.getMetadata().getNamespace();
        String object = kind + "/" + name;
        String renameRemedy = "rename or delete it, or give the KvCluster a different name";
        if (found instanceof PersistentVolumeClaim) {
            return new Wait(
                    Check.NAME_TAKEN,
                    object,
                    "a pod would store its data on " + object
                            + ", which already exists and is not labelled for this KvCluster",
                    "to let the pod use the existing data, run kubectl label " + resource + " " + Labels.CLUSTER + "="
                            + clusterName + "; otherwise give the KvCluster a different name");
        }
        if (found instanceof ConfigMap && name.equals(Names.ringConfigMap(clusterName))) {
            return new Wait(
                    Check.NAME_TAKEN,
                    object,
                    "the ring must be stored in " + object
                            + ", which already exists and is not labelled for this KvCluster",
                    "if it holds this cluster's ring, run kubectl label " + resource + " " + Labels.CLUSTER + "="
                            + clusterName + "; otherwise " + renameRemedy);
        }
        if (Owner.isOrphaned(cluster, found)) {
            return new Wait(
                    Check.NAME_TAKEN,
                    object,
                    object + " was left behind by an earlier KvCluster of this name",
                    "adopt it without restarting pods: kubectl annotate " + resource + " " + Labels.ADOPT + "="
                            + clusterName);
        }
        return new Wait(
                Check.NAME_TAKEN,
                object,
                object + " already exists and belongs to " + Owner.nameOf(found).orElse("another owner")
                        + ", not to this KvCluster; the operator does not modify it",
                renameRemedy);
    }
}
