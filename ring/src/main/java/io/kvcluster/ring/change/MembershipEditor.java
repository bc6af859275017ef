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
final class MembershipEditor {
    private final RingDraft draft;
    private final Ring ring;
    private final DesiredRingState wanted;
    private final MemberReports reports;

    MembershipEditor(RingDraft draft, DesiredRingState wanted, MemberReports reports) {
        this.draft = draft;
        this.ring = draft.ring();
        this.wanted = wanted;
        this.reports = reports;
    }

    void apply() {
        for (Member member : ring.members()) {
            switch (member.getState()) {
                case NORMAL, JOINING -> editActive(member);
                case LEAVING -> editLeaving(member);
                case REPLACED -> editReplaced(member);
                case MEMBER_STATE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalStateException("ring member has an invalid state: " + member);
            }
        }
        wanted.join().forEach(this::join);
    }

    private void editActive(Member member) {
        if (wanted.replace().containsKey(member.getStoreId())) {
            replace(member);
        } else if (wanted.leave().contains(member.getStoreId())) {
            Optional<String> obstacle = LeaveChecks.blockingReason(ring, wanted, reports, member);
            if (obstacle.isPresent()) {
                draft.addWait(new MemberWait(member.getName(), obstacle.get()));
            } else {
                draft.updateMember(withState(member, MemberState.LEAVING), member.getName() + " starts leaving");
            }
        }
    }

    private void editLeaving(Member member) {
        if (wanted.replace().containsKey(member.getStoreId())) {
            replace(member);
            return;
        }
        if (!wanted.leave().contains(member.getStoreId())) {
            draft.updateMember(withState(member, MemberState.NORMAL), member.getName() + " is no longer leaving");
            return;
        }
        List<DrainProof> proofs = wanted.drained().stream()
                .filter(proof -> proof.storeId().equals(member.getStoreId()))
                .toList();
        for (DrainProof proof : proofs) {
            Optional<String> obstacle = proof.rejectionReason(ring, member);
            if (obstacle.isEmpty()) {
                draft.removeMember(member, member.getName() + " is drained and leaves the ring");
                return;
            }
            draft.addWait(new MemberWait(member.getName(), "is not confirmed as drained: " + obstacle.get()));
        }
    }

    private void editReplaced(Member member) {
        boolean nowGone = wanted.replace().getOrDefault(member.getStoreId(), false);
        if (ring.partitionsOf(member.getStoreId()).isEmpty()) {
            draft.removeMember(member, "the replaced store of " + member.getName() + " leaves the ring");
        } else if (!member.getDiskGone() && !wanted.replace().containsKey(member.getStoreId())) {
            draft.updateMember(
                    withState(member, MemberState.NORMAL),
                    member.getName() + " has returned and its replacement is cancelled");
        } else if (nowGone && !member.getDiskGone()) {
            markDiskGone(member);
        }
    }

    private void markDiskGone(Member member) {
        Optional<String> blockingReason = ReplacementChecks.checkNotLastReplica(draft, member);
        if (blockingReason.isPresent()) {
            draft.addWait(new MemberWait(member.getName(), blockingReason.get()));
            return;
        }
        draft.updateMember(
                member.toBuilder().setDiskGone(true).build(),
                "the disk of " + member.getName() + " is known to be gone");
    }

    private void replace(Member member) {
        boolean gone = wanted.replace().getOrDefault(member.getStoreId(), false);
        Optional<String> blockingReason = ReplacementChecks.blockingReason(draft, reports, member, gone);
        if (blockingReason.isPresent()) {
            draft.addWait(new MemberWait(member.getName(), blockingReason.get()));
            return;
        }
        draft.updateMember(
                member.toBuilder()
                        .setState(MemberState.REPLACED)
                        .setDiskGone(gone)
                        .build(),
                member.getName() + " is being replaced" + (gone ? " because its disk is gone" : ""));
    }

    private void join(RingChange.NewMember pod) {
        if (ring.isExcluded(pod.storeId())) {
            draft.addWait(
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
            draft.addWait(new MemberWait(
                    pod.name(),
                    "has store " + pod.storeId()
                            + ", but the ring lists it with another store that is not being replaced"));
            return;
        }
        draft.addMember(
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

    private static Member withState(Member member, MemberState state) {
        return member.toBuilder().setState(state).build();
    }
}
