package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.CommonEntries;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Owner;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Keeps spec.commonMetadata current on the existing objects that {@link ObjectPlan} does not apply: ConfigMaps, PVCs and pods. */
final class MetadataPlan {
    private MetadataPlan() {}

    static void plan(Observation observation, List<Step> steps) {
        CommonEntries common = CommonEntries.of(observation.spec());
        Stream.concat(observation.ringMap().stream(), observation.restoreMap().stream())
                .filter(map -> Owner.isOurs(observation.cluster(), map))
                .forEach(map -> update(map, common, steps));
        observation.claims().forEach(claim -> update(claim, common.forClaims(), steps));
        // The template omits the entries that spec.podTemplate or an archive overrides.
        for (StatefulSet set : observation.statefulSets()) {
            ObjectMeta template = set.getSpec().getTemplate().getMetadata();
            CommonEntries ofPods = CommonEntries.recordedIn(template);
            if (!ofPods.areCurrentIn(template)) {
                continue; // a manual change, which is reverted first
            }
            observation.pods().values().stream()
                    .filter(pod -> Names.isPodOf(pod.name(), set.getMetadata().getName()) && !pod.isTerminating())
                    .sorted(Comparator.comparing(PodView::name))
                    .forEach(pod -> update(pod.pod(), ofPods, steps));
        }
    }

    private static void update(HasMetadata object, CommonEntries entries, List<Step> steps) {
        if (object.getMetadata().getDeletionTimestamp() == null && !entries.areCurrentIn(object.getMetadata())) {
            steps.add(new Step.UpdateMetadata(object, entries));
        }
    }
}
