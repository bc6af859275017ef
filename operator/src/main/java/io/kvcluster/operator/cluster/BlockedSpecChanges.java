package io.kvcluster.operator.cluster;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Warns about spec changes that cannot be applied to the existing ring. */
final class BlockedSpecChanges {
    private BlockedSpecChanges() {}

    static void plan(Observation observation, List<Wait> waits) {
        observation.ring().ifPresent(ring -> compare(observation, ring, waits));
    }

    private static void compare(Observation observation, Ring ring, List<Wait> waits) {
        if (ring.partitions() != observation.spec().partitions()) {
            waits.add(new Wait(
                    Check.CHANGE_HELD,
                    "spec.partitions",
                    "spec.partitions is " + observation.spec().partitions() + ", but the current ring has "
                            + ring.partitions() + "; the partition count is fixed when the cluster is created",
                    recreateRemedy("spec.partitions: " + ring.partitions())
                            + "; or create a new cluster and copy the data"));
        }
        Set<String> zones = new TreeSet<>();
        ring.members().forEach(member -> zones.add(member.getZone()));
        boolean zoned = !zones.equals(Set.of(""));
        if (zoned != (observation.spec().topology() != null)) {
            topology(zoned, String.join(", ", zones), waits);
            return;
        }
        observation.layout().podsByZone().forEach((zone, pods) -> zone(observation, zone, pods, waits));
    }

    /**
     * Handles a KvCluster that was recreated over existing volumes with spec.topology added or removed. The cluster
     * serves, but the field is immutable.
     */
    private static void topology(boolean zoned, String zones, List<Wait> waits) {
        waits.add(new Wait(
                Check.CHANGE_HELD,
                "spec.topology",
                (zoned
                                ? "spec.topology is not set, but the ring's members are in zones " + zones
                                : "spec.topology lists zones, but the ring's members have none")
                        + "; the cluster serves requests but cannot be scaled",
                recreateRemedy(zoned ? "spec.topology: {zones: [" + zones + "]}" : "no spec.topology")));
    }

    /** Returns the remedy for an immutable field. */
    private static String recreateRemedy(String field) {
        return "set spec.storage.reclaim to Retain to keep the volumes, delete this KvCluster, and create it again with "
                + field;
    }

    private static void zone(Observation observation, String zone, int pods, List<Wait> waits) {
        List<String> zones = observation.spec().topology() == null
                ? List.of("")
                : observation.spec().topology().zones();
        if (!zones.contains(zone)) {
            waits.add(new Wait(
                    Check.CHANGE_HELD,
                    "spec.topology.zones",
                    "spec.topology.zones does not list \"" + zone + "\", in which the ring has " + pods
                            + " members; scaling requires every zone of the ring to be listed",
                    "add the zone back to spec.topology.zones"));
        } else if (pods == 0) {
            waits.add(new Wait(
                    Check.CHANGE_HELD,
                    "spec.topology.zones",
                    "spec.topology.zones lists " + zone + ", but all "
                            + observation.spec().replicas()
                            + " members are in other zones, and members cannot change zones",
                    "increase spec.replicas; new members are placed in the smallest zone"));
        }
    }
}
