package io.kvcluster.ring.change;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The desired state of the ring. A member stays unless it is listed in {@code leave} or {@code replace}.
 *
 * @param join stores that have reported their ID; those already in the ring are skipped
 * @param leave IDs of the stores to drain. A leaving member that is not listed returns to normal.
 * @param replace IDs of the stores to replace, mapped to whether the disk is known to be gone. Use {@code true} only if
 *     the store can never serve again. A replaced member that is not listed returns to normal unless its disk is gone.
 * @param drained drain proofs of stores in {@code leave} whose pods may be or have been deleted; these members are
 *     removed
 * @param replicationFactor 1..7
 * @param read read quorum of level eventual, 1..replicationFactor
 * @param write write quorum of level eventual, 1..replicationFactor
 * @param singleLeader one member accepts all writes, with {@code write} as the write quorum at every consistency level
 */
public record DesiredRingState(
        List<RingChange.NewMember> join,
        Set<String> leave,
        Map<String, Boolean> replace,
        List<DrainProof> drained,
        int replicationFactor,
        int read,
        int write,
        boolean singleLeader) {
    public DesiredRingState {
        join = List.copyOf(join);
        leave = java.util.Collections.unmodifiableSet(new TreeSet<>(leave));
        replace = java.util.Collections.unmodifiableMap(new TreeMap<>(replace));
        drained = List.copyOf(drained);
    }

    /** Returns a leaderless desired state without membership changes. */
    public static DesiredRingState of(int replicationFactor, int read, int write) {
        return new DesiredRingState(List.of(), Set.of(), Map.of(), List.of(), replicationFactor, read, write, false);
    }

    public DesiredRingState joining(Collection<RingChange.NewMember> more) {
        return new DesiredRingState(
                List.copyOf(more), leave, replace, drained, replicationFactor, read, write, singleLeader);
    }

    public DesiredRingState leaving(Set<String> storeIds) {
        return new DesiredRingState(join, storeIds, replace, drained, replicationFactor, read, write, singleLeader);
    }

    public DesiredRingState replacing(Map<String, Boolean> storeIds) {
        return new DesiredRingState(join, leave, storeIds, drained, replicationFactor, read, write, singleLeader);
    }

    /** Returns a copy with single-leader mode enabled or disabled. */
    public DesiredRingState withSingleLeader(boolean enabled) {
        return new DesiredRingState(join, leave, replace, drained, replicationFactor, read, write, enabled);
    }

    public DesiredRingState withDrainProofs(List<DrainProof> proofs) {
        return new DesiredRingState(join, leave, replace, proofs, replicationFactor, read, write, singleLeader);
    }
}
