package io.kvcluster.operator.moves;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.PartitionHealth;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Startup;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.ForcedRecovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Classifies the members of a ring for a forced recovery. Members whose disks the ring already marks as lost are
 * omitted.
 *
 * @param survivors members that run with their own stores
 * @param storeLost members whose pods run with a different store
 * @param unreachable members that the operator, the kubelet and all serving members have been unable to reach for
 *     {@link #MIN_UNREACHABLE_TIME}; their volumes may be intact
 * @param undecided all others: starting, briefly down, or cut off from the operator only
 */
record Losses(List<Member> survivors, List<Member> storeLost, List<Member> unreachable, List<Member> undecided) {
    /** Longer than a usual restart of a pod. */
    static final Duration MIN_UNREACHABLE_TIME = Duration.ofSeconds(30);

    static Losses of(Observation observation, Ring ring) {
        List<Member> survivors = new ArrayList<>();
        List<Member> storeLost = new ArrayList<>();
        List<Member> unreachable = new ArrayList<>();
        List<Member> undecided = new ArrayList<>();
        for (Member member : ring.members()) {
            if (member.getDiskGone()) {
                continue;
            }
            if (observation.report(member).filter(NodeReport::acceptsRings).isPresent()) {
                survivors.add(member);
            } else if (observation.hasLostStore(member)) {
                storeLost.add(member);
            } else if (DownMembers.isUnreachableFor(observation, ring, member, MIN_UNREACHABLE_TIME)
                    && !Startup.isStarting(observation, member.getName())) {
                unreachable.add(member);
            } else {
                undecided.add(member);
            }
        }
        return new Losses(survivors, storeLost, unreachable, undecided);
    }

    List<Member> lost() {
        return Stream.concat(storeLost.stream(), unreachable.stream()).toList();
    }

    Set<String> lostStores() {
        return lost().stream().map(Member::getStoreId).collect(Collectors.toSet());
    }

    /**
     * Returns whether only a forced recovery can restore service. If no member survives, every store must be known to
     * be lost: total silence is more likely a network or Kubernetes outage, and a recovery would discard all data.
     *
     * @param required whether the Available condition reports RecoveryRequired. That condition allows time for repair
     *     and elections, so it decides when no member is lost.
     */
    boolean needRecovery(Observation observation, Ring ring, BooleanSupplier required) {
        if (survivors.isEmpty() && !unreachable.isEmpty()) {
            return false;
        }
        if (lost().isEmpty()) {
            return health(observation).values().stream()
                            .anyMatch(health -> !health.leaderless().isEmpty())
                    && required.getAsBoolean();
        }
        return ForcedRecovery.blocksReplacement(ring, lostStores())
                || lost().stream().anyMatch(member -> ReplacedStores.mayHoldOnlyCopy(observation, ring, member))
                || hasGroupThatCannotElect(observation)
                || required.getAsBoolean();
    }

    private boolean hasGroupThatCannotElect(Observation observation) {
        Set<Integer> leaderless = new HashSet<>();
        Set<Integer> incomplete = new HashSet<>();
        health(observation).values().forEach(health -> {
            leaderless.addAll(health.leaderless());
            incomplete.addAll(health.incomplete());
        });
        return leaderless.stream().anyMatch(incomplete::contains);
    }

    ForcedRecovery.Preview preview(Observation observation, Ring ring) {
        Map<String, Set<Integer>> damaged = new TreeMap<>();
        health(observation).forEach((store, health) -> {
            Set<Integer> partitions = new HashSet<>(health.incomplete());
            partitions.addAll(health.suspect());
            damaged.put(store, partitions);
        });
        return ForcedRecovery.preview(ring, lostStores(), damaged);
    }

    private Map<String, PartitionHealth> health(Observation observation) {
        Map<String, PartitionHealth> health = new TreeMap<>();
        for (Member member : survivors) {
            observation
                    .report(member)
                    .flatMap(NodeReport::health)
                    .ifPresent(reported -> health.put(member.getStoreId(), reported));
        }
        return health;
    }
}
