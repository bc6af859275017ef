package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The number of pods that each zone should have.
 *
 * <p>Before the first ring it follows the spec. Afterwards every member has a pod: pods are added before members join
 * and removed after members leave. If the ring is unknown, PVCs with a cluster ID also get pods unless they are
 * drained, because only those pods can supply the ring.
 *
 * @param podsByZone pod counts in the spec's zone order; the only key is "" for a cluster without zones
 * @param members the target number of ring members
 */
public record PodLayout(String cluster, Map<String, Integer> podsByZone, int members) {
    public PodLayout {
        podsByZone = new LinkedHashMap<>(podsByZone);
    }

    static PodLayout of(String cluster, KvClusterSpec spec, Optional<Ring> ring, List<PersistentVolumeClaim> claims) {
        Map<String, Integer> pods = new LinkedHashMap<>();
        zones(spec).forEach(zone -> pods.put(zone, 0));
        if (ring.isPresent()) {
            for (Member member : ring.get().members()) {
                pods.merge(member.getZone(), ordinal(member.getName()) + 1, Math::max);
            }
            return grown(cluster, spec, ring.get(), pods);
        }
        List<PersistentVolumeClaim> kept =
                claims.stream().filter(PodLayout::holdsClusterData).toList();
        List<String> zones = zones(spec);
        // If the PVCs are in zones that the spec does not list, start only their pods: new pods would never become
        // members.
        if (kept.stream().allMatch(claim -> zones.contains(zone(claim)))) {
            for (int i = 0; i < spec.replicas(); i++) {
                pods.merge(zones.get(i % zones.size()), 1, Integer::sum);
            }
        }
        kept.forEach(
                claim -> pods.merge(zone(claim), ordinal(claim.getMetadata().getName()) + 1, Math::max));
        return new PodLayout(cluster, pods, spec.replicas());
    }

    private static boolean holdsClusterData(PersistentVolumeClaim claim) {
        Map<String, String> labels = claim.getMetadata().getLabels();
        return labels != null && labels.containsKey(Labels.CLUSTER_ID) && !labels.containsKey(Labels.DRAINED);
    }

    private static String zone(PersistentVolumeClaim claim) {
        return claim.getMetadata().getLabels().getOrDefault(Labels.ZONE, "");
    }

    /** Adds pods to the smallest zone, one at a time, until spec.replicas is reached. */
    private static PodLayout grown(String cluster, KvClusterSpec spec, Ring ring, Map<String, Integer> pods) {
        if (!pods.keySet().equals(Set.copyOf(zones(spec)))) {
            return new PodLayout(cluster, pods, staying(ring));
        }
        int count = pods.values().stream().mapToInt(Integer::intValue).sum();
        for (; count < spec.replicas(); count++) {
            String smallest = pods.entrySet().stream()
                    .min(Map.Entry.comparingByValue())
                    .orElseThrow()
                    .getKey();
            pods.merge(smallest, 1, Integer::sum);
        }
        return new PodLayout(cluster, pods, spec.replicas());
    }

    private static int staying(Ring ring) {
        return (int) ring.members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED)
                .count();
    }

    /** Returns the names of all pods that should exist. */
    public List<String> pods() {
        return List.copyOf(zoneByPod().keySet());
    }

    /** Returns the zone of each pod that should exist. */
    public Map<String, String> zoneByPod() {
        Map<String, String> zones = new LinkedHashMap<>();
        podsByZone.forEach((zone, count) -> {
            for (int i = 0; i < count; i++) {
                zones.put(Names.pod(Names.statefulSet(cluster, zone), i), zone);
            }
        });
        return zones;
    }

    private static List<String> zones(KvClusterSpec spec) {
        return spec.topology() == null ? List.of("") : spec.topology().zones();
    }

    /** Returns the ordinal of a pod or PVC name, such as 12 for {@code demo-12}, or 0 if there is none. */
    public static int ordinal(String name) {
        String digits = name.substring(name.lastIndexOf('-') + 1);
        return digits.isEmpty() || digits.length() > 4 || !digits.chars().allMatch(Character::isDigit)
                ? 0
                : Integer.parseInt(digits);
    }
}
