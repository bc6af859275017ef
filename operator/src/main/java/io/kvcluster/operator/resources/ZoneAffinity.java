package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pins a pod to its zone with node affinity. Affinity terms are ORed, so the zone is added to every term; otherwise a
 * user's term could bypass it.
 */
public final class ZoneAffinity {
    private ZoneAffinity() {}

    static void pin(PodSpec pod, String key, String zone) {
        Affinity affinity = Optional.ofNullable(pod.getAffinity()).orElseGet(Affinity::new);
        NodeAffinity nodes = Optional.ofNullable(affinity.getNodeAffinity()).orElseGet(NodeAffinity::new);
        NodeSelector required = Optional.ofNullable(nodes.getRequiredDuringSchedulingIgnoredDuringExecution())
                .orElseGet(NodeSelector::new);
        List<NodeSelectorTerm> terms = new ArrayList<>(required.getNodeSelectorTerms());
        if (terms.isEmpty()) {
            terms.add(new NodeSelectorTerm());
        }
        NodeSelectorRequirement inZone = inZone(key, zone);
        for (NodeSelectorTerm term : terms) {
            if (!term.getMatchExpressions().contains(inZone)) {
                List<NodeSelectorRequirement> all = new ArrayList<>(term.getMatchExpressions());
                all.add(inZone);
                term.setMatchExpressions(all);
            }
        }
        required.setNodeSelectorTerms(terms);
        nodes.setRequiredDuringSchedulingIgnoredDuringExecution(required);
        affinity.setNodeAffinity(nodes);
        pod.setAffinity(affinity);
    }

    /** Returns whether every affinity term requires the zone. */
    public static boolean isPinned(PodSpec pod, String key, String zone) {
        List<NodeSelectorTerm> terms = Optional.ofNullable(pod.getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                .map(NodeSelector::getNodeSelectorTerms)
                .orElse(List.of());
        return !terms.isEmpty()
                && terms.stream().allMatch(term -> term.getMatchExpressions().contains(inZone(key, zone)));
    }

    private static NodeSelectorRequirement inZone(String key, String zone) {
        return new NodeSelectorRequirement(key, "In", List.of(zone));
    }
}
