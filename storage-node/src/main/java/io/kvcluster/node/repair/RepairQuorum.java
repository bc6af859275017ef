package io.kvcluster.node.repair;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicas with which a suspect or joining replica must complete repair sessions before it serves reads. Has no
 * side effects.
 *
 * <p>It needs {@code max(R, N−W+1)} of them, maximized over the consistency levels with {@code R + W > N}. Any N−W+1
 * replicas include every acknowledged write, and any R include every value that a read returned. Level {@code all}
 * needs no more: its writes are on every other replica, and a value that only this replica had when a read returned it
 * cannot be recovered from any of them. During a move, the source replicas count, because they have all data until the
 * move completes.
 *
 * @param sources the source replicas, excluding this store and members whose disk is gone
 * @param required the required number of them, capped at the number of survivors
 * @param tooFewSurvivors whether the cap applies, so that data held only by the lost replicas is lost
 * @param joining whether this store is joining, in which case it also needs a session with every live source replica
 */
record RepairQuorum(List<String> sources, int required, boolean tooFewSurvivors, boolean joining) {

    static RepairQuorum of(Ring ring, int partition, String self) {
        List<String> sources = ring.replicas(partition).stream()
                .filter(member -> !member.getDiskGone())
                .map(Member::getStoreId)
                .filter(store -> !store.equals(self))
                .toList();
        boolean joining = ring.joins(partition, self);
        int others = ring.replicas(partition).size() - (joining ? 0 : 1);
        int wanted = Math.min(ring.needs(partition).copy(), others);
        return new RepairQuorum(sources, Math.min(wanted, sources.size()), sources.size() < wanted, joining);
    }

    /** Returns the source replicas that were not suspect during their session with this replica. */
    List<String> trustedPeers(Collection<ReplicaPair> pairs) {
        return sourcePairs(pairs)
                .filter(pair -> pair.syncedWithTrusted)
                .map(pair -> pair.storeId)
                .toList();
    }

    /** Returns true if the completed sessions suffice to clear the suspect state. */
    boolean isSatisfied(Collection<ReplicaPair> pairs, Predicate<String> isUp) {
        boolean enough = isEnough(trustedPeers(pairs).size());
        // A joining replica waits until suspect source replicas have repaired each other.
        return joining
                ? sourcePairs(pairs).findAny().isEmpty()
                        || (enough && sourcePairs(pairs).allMatch(pair -> pair.synced || !isUp.test(pair.storeId)))
                : enough || sourcePairs(pairs).allMatch(pair -> pair.synced && isUp.test(pair.storeId));
    }

    /** Returns true if too few trusted replicas took part, so that data may have been lost. */
    boolean mayHaveLostData(int trustedCount) {
        return !isEnough(trustedCount) || tooFewSurvivors;
    }

    private boolean isEnough(int trustedCount) {
        return trustedCount > 0 && trustedCount >= required;
    }

    private Stream<ReplicaPair> sourcePairs(Collection<ReplicaPair> pairs) {
        return pairs.stream().filter(pair -> sources.contains(pair.storeId));
    }
}
