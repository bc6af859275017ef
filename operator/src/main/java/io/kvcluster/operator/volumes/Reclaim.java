package io.kvcluster.operator.volumes;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.crd.ReclaimPolicy;
import io.kvcluster.operator.resources.Labels;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the reclaim policy to the PVCs of a deleted cluster. Pure. */
public final class Reclaim {
    private Reclaim() {}

    /** Formats a quarantine time as a label value, which cannot contain colons. */
    public static String quarantineTime(Instant now) {
        return now.truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
    }

    /** An action on one PVC. */
    public sealed interface Action {
        String claim();
    }

    public record Delete(String claim) implements Action {}

    /** Keeps the PVC and adds a label. */
    public record Label(String claim, String key, String value) implements Action {}

    /**
     * @param clusterId the ring's cluster ID, if any; added to PVCs that a crash left unlabelled
     * @param quarantinedAt the quarantine time, as a label value
     */
    public static List<Action> actions(
            ReclaimPolicy policy,
            List<PersistentVolumeClaim> claims,
            Optional<String> clusterId,
            String quarantinedAt) {
        List<Action> actions = new ArrayList<>();
        for (PersistentVolumeClaim claim : claims) {
            String name = claim.getMetadata().getName();
            if (policy == ReclaimPolicy.DELETE) {
                if (claim.getMetadata().getDeletionTimestamp() == null) {
                    actions.add(new Delete(name));
                }
                continue;
            }
            if (clusterId.isPresent() && Pvcs.clusterId(claim) == null) {
                actions.add(new Label(name, Labels.CLUSTER_ID, clusterId.get()));
            }
            if (policy == ReclaimPolicy.QUARANTINE
                    && !claim.getMetadata().getLabels().containsKey(Labels.QUARANTINED)) {
                actions.add(new Label(name, Labels.QUARANTINED, quarantinedAt));
            }
        }
        return actions;
    }
}
