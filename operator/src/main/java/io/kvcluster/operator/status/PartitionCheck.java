package io.kvcluster.operator.status;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.operator.status.Outage.Cause;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides whether one partition serves levels quorum, eventual and the default level, and strong if that is in use. Pure. */
final class PartitionCheck {
    private static final Duration REPORT_DELAY = Duration.ofSeconds(5);
    private static final int ELECTION_ROUNDS = 4;

    private final Observation observation;
    private final Ring ring;
    private final ReplicaStates states;
    private final Cluster cluster;
    private final int partition;
    private final List<ReplicaSet> quorumSets;
    private final List<ReplicaSet> sets;
    private final List<Member> members;

    /**
     * Facts that are the same for all partitions.
     *
     * @param usesRaft level strong, conditional writes or single-leader mode are in use
     * @param hasLeader in single-leader mode, a member leads most partitions
     * @param wasAvailable according to the previous status
     */
    record Cluster(boolean usesRaft, boolean hasLeader, boolean wasAvailable) {}

    private PartitionCheck(ReplicaStates states, Cluster cluster, int partition) {
        this.observation = states.observation();
        this.ring = states.ring();
        this.states = states;
        this.cluster = cluster;
        this.partition = partition;
        this.quorumSets = ReplicaSet.of(ring, partition);
        this.sets = "all".equals(ring.defaults().getConsistency())
                ? quorumSets.stream().map(ReplicaSet::atLevelAll).toList()
                : quorumSets;
        this.members =
                sets.stream().flatMap(set -> set.members().stream()).distinct().toList();
    }

    /** Empty if the partition serves. Root causes are checked before the symptoms that they produce. */
    static Optional<Outage> of(ReplicaStates states, Cluster cluster, int partition) {
        PartitionCheck check = new PartitionCheck(states, cluster, partition);
        return check.missingReplicas()
                .or(check::unreachableReplicas)
                .or(check::suspectReplicas)
                .or(check::missingLeader)
                .or(check::fullDisks)
                .or(check::stalledLeader);
    }

    private Optional<Outage> missingReplicas() {
        boolean lacksVoters = needsElection() && anySet(set -> set.count(this::mayVote) < set.votes());
        if (!lacksVoters && !anySet(set -> set.count(this::isUp) < set.quorum())) {
            return Optional.empty();
        }
        if (isBeyondSafeRebuild()) {
            return outage(Cause.VOLUMES_LOST, this::hasLostVolume);
        }
        Predicate<Member> down = member -> !member.getDiskGone() && !isUp(member);
        if (hasExcludedReplica() || members.stream().noneMatch(down)) {
            return outage(Cause.REBUILDING, down);
        }
        if (needsElection()) {
            return outage(Cause.TOO_FEW_VOTERS, down);
        }
        boolean onlyLevelAll = quorumSets.stream().allMatch(set -> set.count(this::isUp) >= set.quorum());
        return outage(onlyLevelAll ? Cause.LEVEL_ALL : Cause.TOO_FEW_REPLICAS, down);
    }

    /** A leader that shuts down gracefully still votes for its successor. */
    private boolean mayVote(Member member) {
        boolean terminating = !member.getDiskGone()
                && observation
                        .pod(member.getName())
                        .filter(PodView::isTerminating)
                        .isPresent();
        return isUp(member) || (terminating && !isReportedLeaderless());
    }

    private boolean isReportedLeaderless() {
        return members.stream().anyMatch(member -> states.isLeaderless(member, partition));
    }

    /** Whether automatic replacement would refuse the lost volumes even if all other members were up. */
    private boolean isBeyondSafeRebuild() {
        List<Member> replicas = ring.replicas(partition);
        if (replicas.stream().noneMatch(this::hasLostVolume)) {
            return false;
        }
        int needed = Math.min(ring.needs(partition).copy(), Math.max(1, replicas.size() - 1));
        long remaining =
                ring.members().stream().filter(member -> !member.getDiskGone()).count();
        return survivors(replicas) < needed || 2 * survivors(ring.members()) < remaining;
    }

    private long survivors(List<Member> candidates) {
        return candidates.stream().filter(this::isSurvivor).count();
    }

    private boolean isSurvivor(Member member) {
        return !member.getDiskGone() && !hasLostVolume(member);
    }

    /** The member's pod runs with another store, and the ring has not recorded the loss yet. */
    private boolean hasLostVolume(Member member) {
        return !member.getDiskGone() && observation.hasLostStore(member);
    }

    private boolean hasExcludedReplica() {
        return members.stream().anyMatch(member -> ring.isExcluded(member.getStoreId()));
    }

    /** A request needs a coordinator that has a correct clock and reaches a quorum. Only a single leader coordinates its writes. */
    private Optional<Outage> unreachableReplicas() {
        Optional<Member> singleLeader = leader().filter(_ -> ring.hasSingleLeader(partition));
        List<Member> coordinators = singleLeader.map(List::of).orElse(members);
        if (coordinators.stream().anyMatch(this::canCoordinate)) {
            return Optional.empty();
        }
        // Peers refuse the messages of a node whose clock is ahead, so clock skew also shows as a broken connection.
        return members.stream().anyMatch(states::hasClockSkew)
                ? outage(Cause.CLOCK_SKEW, states::hasClockSkew)
                : outage(Cause.DISCONNECTED, this::isDisconnected);
    }

    private boolean canCoordinate(Member member) {
        return isUp(member) && !states.hasClockSkew(member) && !anySet(set -> reachedBy(member, set) < mustReach(set));
    }

    private int mustReach(ReplicaSet set) {
        return Math.max(set.quorum(), needsElection() ? Math.min(set.votes(), set.count(this::isUp)) : 0);
    }

    private int reachedBy(Member member, ReplicaSet set) {
        return set.count(other -> isUp(other) && states.areConnected(member, other));
    }

    private boolean isDisconnected(Member member) {
        return isUp(member) && members.stream().anyMatch(other -> isUp(other) && !states.areConnected(member, other));
    }

    private Optional<Outage> suspectReplicas() {
        Predicate<Member> readable = member -> isUp(member) && !isSuspect(member);
        return anySet(set -> set.servesReads() && set.count(readable) < set.reads())
                ? outage(Cause.SUSPECT, this::isSuspect)
                : Optional.empty();
    }

    private Optional<Outage> missingLeader() {
        if (!cluster.usesRaft() || leader().isPresent()) {
            return Optional.empty();
        }
        if (!isReportedLeaderless()) {
            return awaitsSingleLeader() ? outage(Cause.NO_ELECTION, this::cannotVote) : Optional.empty();
        }
        boolean lostData = anySet(set -> set.count(this::isCompleteVoter) < set.completeVotes());
        if (lostData && members.stream().filter(this::isSurvivor).allMatch(this::hadTimeToElect)) {
            return outage(Cause.RAFT_DATA_LOST, member -> !member.getDiskGone() && !isCompleteVoter(member));
        }
        boolean recovering = hasExcludedReplica()
                || members.stream()
                        .flatMap(member -> observation.report(member).stream())
                        .anyMatch(report -> report.ringEpoch() < ring.recoveryEpoch());
        return outage(recovering ? Cause.REBUILDING : Cause.NO_ELECTION, this::cannotVote);
    }

    /**
     * Nodes report a group as leaderless only after a failover should have finished, so a cluster that was available stays so until
     * then. That does not apply to a cluster that is starting, or to nodes that do not report partition health.
     */
    private boolean awaitsSingleLeader() {
        boolean reported =
                members.stream().anyMatch(member -> states.health(member).isPresent());
        return needsElection() && !(reported && cluster.wasAvailable());
    }

    private boolean isCompleteVoter(Member member) {
        return isSurvivor(member) && !states.isIncomplete(member, partition);
    }

    private boolean cannotVote(Member member) {
        return !member.getDiskGone() && (!isUp(member) || isSuspect(member) || isDisconnected(member));
    }

    /** A recovery discards data, so it is requested only after every voter has been able to vote for several election timeouts. */
    private boolean hadTimeToElect(Member member) {
        Duration grace = REPORT_DELAY.plusMillis(
                (long) ELECTION_ROUNDS * observation.spec().electionTimeoutOrDefault());
        return !cannotVote(member)
                && states.health(member).isPresent()
                && observation.report(member).map(NodeReport::ringEpoch).orElse(0L) >= ring.changedEpoch(partition)
                && observation
                        .pod(member.getName())
                        .flatMap(PodView::state)
                        .map(WatchState::steadySince)
                        .filter(since -> !since.plus(grace).isAfter(observation.now()))
                        .isPresent();
    }

    private Optional<Outage> fullDisks() {
        Predicate<Member> writable = member -> isUp(member) && !states.isDiskFull(member);
        return anySet(set -> set.count(writable) < set.writes())
                ? outage(Cause.DISK_FULL, states::isDiskFull)
                : Optional.empty();
    }

    private Optional<Outage> stalledLeader() {
        return leader().filter(leader -> states.isStalled(leader, partition))
                .map(leader -> new Outage(partition, Cause.STALLED, List.of(leader)));
    }

    /** A leader that is cut off from its commit quorum does not count: the other replicas elect a new one if they can. */
    private Optional<Member> leader() {
        return states.leader(partition).filter(leader -> !anySet(set -> isCutOff(leader, set)));
    }

    private boolean isCutOff(Member leader, ReplicaSet set) {
        return reachedBy(leader, set) < Math.min(set.needs().commit(), set.count(this::isUp));
    }

    /** Whether a single-leader partition has no leader. A member that leads most partitions is about to lead the unclaimed ones too. */
    private boolean needsElection() {
        boolean follows = cluster.hasLeader() && states.leader(partition).isEmpty();
        return ring.hasSingleLeader(partition) && leader().isEmpty() && !follows;
    }

    private boolean isUp(Member member) {
        return !member.getDiskGone() && !Health.isMissing(observation, member);
    }

    private boolean isSuspect(Member member) {
        return states.isSuspect(member, partition);
    }

    private boolean anySet(Predicate<ReplicaSet> matches) {
        return sets.stream().anyMatch(matches);
    }

    private Optional<Outage> outage(Cause cause, Predicate<Member> affected) {
        return Optional.of(
                new Outage(partition, cause, members.stream().filter(affected).toList()));
    }
}
