package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingMachine.MemberWait;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies membership changes to a draft ring. A missing report alone never causes a member to be replaced, drained or
 * removed.
 */
final class MemberEdits {
    private final Draft draft;
    private final Ring ring;
    private final Wanted wanted;
    private final Reports reports;

    MemberEdits(Draft draft, Wanted wanted, Reports reports) {
        this.draft = draft;
        this.ring = draft.ring();
        this.wanted = wanted;
        this.reports = reports;
    }

    void make() {
        for (Member member : ring.members()) {
            switch (member.getState()) {
                case NORMAL, JOINING -> ofMember(member);
                case LEAVING -> ofLeaving(member);
                case REPLACED -> ofReplaced(member);
                case MEMBER_STATE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalStateException("ring member has an invalid state: " + member);
            }
        }
        wanted.join().forEach(this::join);
    }

    private void ofMember(Member member) {
        if (wanted.replace().containsKey(member.getStoreId())) {
            replace(member);
        } else if (wanted.leave().contains(member.getStoreId())) {
            Optional<String> obstacle = Departure.obstacle(ring, wanted, reports, member);
            if (obstacle.isPresent()) {
                draft.wait(new MemberWait(member.getName(), obstacle.get()));
            } else {
                draft.change(in(member, MemberState.LEAVING), member.getName() + " starts leaving");
            }
        }
    }

    private void ofLeaving(Member member) {
        if (wanted.replace().containsKey(member.getStoreId())) {
            replace(member);
            return;
        }
        if (!wanted.leave().contains(member.getStoreId())) {
            draft.change(in(member, MemberState.NORMAL), member.getName() + " is no longer leaving");
            return;
        }
        List<DrainProof> proofs = wanted.drained().stream()
                .filter(proof -> proof.storeId().equals(member.getStoreId()))
                .toList();
        for (DrainProof proof : proofs) {
            Optional<String> obstacle = proof.obstacle(ring, member);
            if (obstacle.isEmpty()) {
                draft.remove(member, member.getName() + " is drained and leaves the ring");
                return;
            }
            draft.wait(new MemberWait(member.getName(), "is not drained: " + obstacle.get()));
        }
    }

    private void ofReplaced(Member member) {
        boolean nowGone = wanted.replace().getOrDefault(member.getStoreId(), false);
        if (ring.partitionsOf(member.getStoreId()).isEmpty()) {
            draft.remove(member, member.getName() + " is fully replaced and leaves the ring");
        } else if (!member.getDiskGone() && !wanted.replace().containsKey(member.getStoreId())) {
            draft.change(
                    in(member, MemberState.NORMAL),
                    member.getName() + " has returned and its replacement is cancelled");
        } else if (nowGone && !member.getDiskGone()) {
            markGone(member);
        }
    }

    private void markGone(Member member) {
        Optional<String> brake = Brakes.lastReplica(draft, member);
        if (brake.isPresent()) {
            draft.wait(new MemberWait(member.getName(), brake.get()));
            return;
        }
        draft.change(
                member.toBuilder().setDiskGone(true).build(),
                "the disk of " + member.getName() + " is known to be gone");
    }

    private void replace(Member member) {
        boolean gone = wanted.replace().getOrDefault(member.getStoreId(), false);
        Optional<String> brake = Brakes.obstacle(draft, reports, member, gone);
        if (brake.isPresent()) {
            draft.wait(new MemberWait(member.getName(), brake.get()));
            return;
        }
        draft.change(
                member.toBuilder()
                        .setState(MemberState.REPLACED)
                        .setDiskGone(gone)
                        .build(),
                member.getName() + " is being replaced" + (gone ? " because its disk is gone" : ""));
    }

    private void join(RingChange.NewMember pod) {
        if (ring.isExcluded(pod.storeId())) {
            draft.wait(
                    new MemberWait(pod.name(), "cannot join: a forced recovery excluded its store " + pod.storeId()));
            return;
        }
        if (ring.member(pod.storeId()).isPresent()) {
            return;
        }
        Set<String> taken = new TreeSet<>();
        draft.members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED)
                .forEach(member -> taken.add(member.getName()));
        if (taken.contains(pod.name())) {
            draft.wait(new MemberWait(
                    pod.name(),
                    "has store " + pod.storeId()
                            + ", but the ring lists it with another store that is not being replaced"));
            return;
        }
        draft.add(
                Member.newBuilder()
                        .setName(pod.name())
                        .setStoreId(pod.storeId())
                        .setIncarnation(pod.incarnation())
                        .setAddress(pod.address())
                        .setZone(pod.zone())
                        .setDatacenter(pod.datacenter())
                        .setState(MemberState.JOINING),
                pod.name() + " joins with store " + pod.storeId());
    }

    private static Member in(Member member, MemberState state) {
        return member.toBuilder().setState(state).build();
    }
}
