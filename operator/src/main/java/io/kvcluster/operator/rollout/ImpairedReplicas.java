package io.kvcluster.operator.rollout;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Delays a restart that would make requests fail because the other replicas are live but impaired. A partition that already fails
 * for the same reason delays nothing: the new template may be the fix.
 */
final class ImpairedReplicas {
    private final ReplicaStates states;
    private final int partition;
    private final Member restarting;
    private final List<Member> live;
    private final List<Member> others;

    private ImpairedReplicas(ReplicaStates states, int partition, Member restarting) {
        this.states = states;
        this.partition = partition;
        this.restarting = restarting;
        this.live = states.ring().readers(partition).stream()
                .filter(states.observation()::isServing)
                .toList();
        this.others = live.stream().filter(member -> !member.equals(restarting)).toList();
    }

    /** Empty if the member may restart. */
    static Optional<Wait> obstacle(ReplicaStates states, Member restarting) {
        return states.ring().partitionsOf(restarting.getStoreId()).stream()
                .flatMap(partition -> new ImpairedReplicas(states, partition, restarting).obstacle().stream())
                .findFirst();
    }

    private Optional<Wait> obstacle() {
        Ring ring = states.ring();
        int replicas = ring.readers(partition).size();
        int quorum = QuorumNeeds.largest(replicas, ring.read(partition), ring.write(partition));
        if (quorum >= replicas) {
            return Optional.empty(); // every restart interrupts such a partition
        }
        if (dropsBelow(quorum, member -> !states.isSuspect(member, partition))) {
            return blocked("can serve reads", "wait until anti-entropy repair has restored the suspect replicas");
        }
        if (endangersElection()) {
            return blocked(
                    "are complete enough to elect a Raft leader",
                    "wait until the leader has restored the incomplete replicas");
        }
        if (dropsBelow(quorum, member -> !states.isDiskFull(member))) {
            return blocked(
                    "have free disk space",
                    "free space on the full disks: delete keys, or increase spec.storage.size if the StorageClass allows expansion");
        }
        if (hasConnectedQuorum(live, quorum) && !hasConnectedQuorum(others, quorum)) {
            return blocked("can reach each other", "restore connectivity between the other replicas");
        }
        return Optional.empty();
    }

    private boolean dropsBelow(int quorum, Predicate<Member> usable) {
        return count(live, usable) >= quorum && count(others, usable) < quorum;
    }

    /** Only a leader restores incomplete replicas, so a group that has one must keep it until enough of them are complete. */
    private boolean endangersElection() {
        Ring ring = states.ring();
        QuorumNeeds needs = new QuorumNeeds(
                ring.readers(partition), ring.read(partition), ring.write(partition), ring.hasSingleLeader(partition));
        int complete = count(others, member -> !states.isIncomplete(member, partition));
        return states.leader(partition).isPresent()
                && !states.isIncomplete(restarting, partition)
                && complete < Math.min(needs.completeVotes(), others.size());
    }

    private boolean hasConnectedQuorum(List<Member> members, int quorum) {
        return members.stream().anyMatch(one -> count(members, other -> states.areConnected(one, other)) >= quorum);
    }

    private static int count(List<Member> members, Predicate<Member> matches) {
        return (int) members.stream().filter(matches).count();
    }

    private Optional<Wait> blocked(String ability, String remedy) {
        String pod = restarting.getName();
        return Optional.of(new Wait(
                Check.QUORUM_RULE,
                "Pod/" + pod,
                "without " + pod + ", partition " + partition + " would have too few replicas that " + ability,
                remedy));
    }
}
