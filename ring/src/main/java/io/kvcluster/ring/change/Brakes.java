package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Nobody is given up while what is left could not carry it, whatever the cause: a bad storage class gives every pod a new store at
 * once. How many may be given up in an hour is not decided here: that needs a memory.
 */
final class Brakes {
    private Brakes() {}

    /**
     * Why the member is not given up now; empty when it may be.
     *
     * @param diskGone the member's disk is known to be gone. It then does not count towards the majority. Other lost disks count until they
     *     have passed these checks themselves, so the loss of two members out of three stays held.
     */
    static Optional<String> obstacle(Draft draft, Reports reports, Member member, boolean diskGone) {
        List<Member> members = draft.members();
        return minority(members, reports::live, diskGone)
                .or(() -> otherReplacement(members, member)
                        .filter(other -> !diskGone || !replacesTogether(draft.ring(), member, other, reports))
                        .map(other -> "is not given up: " + other.getName()
                                + ", of another fault domain, is being replaced; one at a time"))
                .or(() -> tooFewReplicas(draft.ring(), member, reports::sound))
                .or(() -> diskGone ? lastReplica(draft, member) : Optional.empty());
    }

    /** A partition whose disks are all gone restarts empty. Only a forced recovery may decide that. */
    static Optional<String> lastReplica(Draft draft, Member member) {
        Ring ring = draft.ring();
        return ring.partitionsOf(member.getStoreId()).stream()
                .filter(p -> ring.isReplica(p, member.getStoreId()))
                .filter(p -> ring.replicas(p).stream()
                        .allMatch(each -> each.getIndex() == member.getIndex()
                                || draft.member(each.getIndex()).getDiskGone()))
                .findFirst()
                .map(p -> "lost its disk, which held the last replica of partition " + p
                        + "; restore the volume or run a forced recovery");
    }

    /**
     * Two lost replicas of one partition need not take turns if enough sound replicas remain. The first replacement may need the second
     * member for its quorums, and would then never finish.
     */
    private static boolean replacesTogether(Ring ring, Member member, Member other, Reports reports) {
        boolean share = ring.partitionsOf(member.getStoreId()).stream()
                .anyMatch(p -> ring.isReplica(p, member.getStoreId()) && ring.isReplica(p, other.getStoreId()));
        return share && tooFewReplicas(ring, member, reports::sound).isEmpty();
    }

    static Optional<String> minority(List<Member> members, Predicate<Member> isLive, boolean diskGone) {
        long left = members.stream().filter(each -> !each.getDiskGone()).count();
        long live = members.stream().filter(isLive).count();
        return 2 * live <= (diskGone ? left - 1 : left)
                ? Optional.of("is not given up: only " + live + " of " + left + " members are heard")
                : Optional.empty();
    }

    static Optional<Member> otherReplacement(List<Member> members, Member member) {
        return members.stream()
                .filter(each -> each.getState() == MemberState.REPLACED && !sameDomain(each, member))
                .findFirst();
    }

    static Optional<String> tooFewReplicas(Ring ring, Member member, Predicate<Member> isSound) {
        for (int p : ring.partitionsOf(member.getStoreId())) {
            if (!ring.isReplica(p, member.getStoreId())) {
                continue;
            }
            long sound = ring.replicas(p).stream()
                    .filter(each -> each.getIndex() != member.getIndex() && isSound.test(each))
                    .count();
            int needed =
                    Math.min(ring.needs(p).copy(), Math.max(1, ring.replicas(p).size() - 1));
            if (sound < needed) {
                return Optional.of("is not given up: of partition " + p + " only " + sound
                        + " other replicas are up and sound, " + needed + " are needed");
            }
        }
        return Optional.empty();
    }

    /** Of one zone; without zones every pod is a domain of its own, whose replacement may fail like the one before. */
    private static boolean sameDomain(Member one, Member other) {
        return one.getName().equals(other.getName())
                || (!one.getZone().isEmpty() && one.getZone().equals(other.getZone()));
    }
}
