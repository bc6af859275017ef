package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.MemberIndexes;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The next ring under construction. Confined to one thread and one call of {@link RingMachine#next}. */
final class RingDraft {
    private final Ring ring;
    private final Map<Integer, Member> members = new TreeMap<>();
    private final List<Partition> partitions;
    private final List<String> steps = new ArrayList<>();
    private final List<RingMachine.Wait> waits = new ArrayList<>();
    private int nextIndex;
    private boolean sameMembers = true;

    RingDraft(Ring ring) {
        this.ring = ring;
        ring.members().forEach(member -> members.put(member.getIndex(), member));
        this.partitions = new ArrayList<>(ring.table().getPartitionsList());
        this.nextIndex = ring.nextMemberIndex();
    }

    /** Returns the current ring, on which the draft is based. */
    Ring ring() {
        return ring;
    }

    long epoch() {
        return ring.epoch() + 1;
    }

    /** Returns the draft's members in index order. */
    List<Member> members() {
        return List.copyOf(members.values());
    }

    Member member(int index) {
        return Objects.requireNonNull(members.get(index));
    }

    Partition partition(int number) {
        return partitions.get(number);
    }

    void addMember(Member.Builder member, String step) {
        int index = MemberIndexes.nextFree(nextIndex, members.keySet());
        members.put(index, member.setIndex(index).build());
        nextIndex = index + 1;
        recordMemberChange(step);
    }

    void updateMember(Member member, String step) {
        members.put(member.getIndex(), member);
        recordMemberChange(step);
    }

    void removeMember(Member member, String step) {
        members.remove(member.getIndex());
        recordMemberChange(step);
    }

    private void recordMemberChange(String step) {
        sameMembers = false;
        steps.add(step);
    }

    void setPartition(int partition, Partition entry, String step) {
        partitions.set(partition, entry);
        steps.add(step);
    }

    /** @param edit receives each partition's number and entry */
    void editPartitions(List<Integer> numbers, BiConsumer<Integer, Partition.Builder> edit, String step) {
        for (int number : numbers) {
            Partition.Builder entry = partitions.get(number).toBuilder();
            edit.accept(number, entry);
            partitions.set(number, entry.build());
        }
        steps.add(step);
    }

    void addWait(RingMachine.Wait wait) {
        waits.add(wait);
    }

    boolean hasMoves() {
        return partitions.stream().anyMatch(Partition::hasMove);
    }

    RingMachine.MachineResult build() {
        if (steps.isEmpty()) {
            members.values().stream()
                    .filter(member -> member.getState() == MemberState.LEAVING)
                    .filter(member ->
                            waits.stream().noneMatch(wait -> wait.subject().equals(member.getName())))
                    .forEach(member -> addWait(new RingMachine.MemberWait(
                            member.getName(), "is leaving and has not confirmed that it is drained")));
            return waits.isEmpty() ? new RingMachine.Settled() : new RingMachine.Waiting(waits);
        }
        RingCheck made = RingChange.next(ring, table -> {
            table.clearMembers().addAllMembers(members.values());
            table.clearPartitions().addAllPartitions(partitions);
            if (nextIndex != ring.nextMemberIndex()
                    || members.size() < ring.members().size()) {
                table.setNextMemberIndex(nextIndex);
            }
        });
        return switch (made) {
            case RingCheck.Valid(Ring next) -> {
                Transitions.requireLegal(ring, next);
                yield new RingMachine.Changed(next, steps, sameMembers, waits);
            }
            case RingCheck.Invalid(List<String> problems) -> new RingMachine.Refused(problems);
        };
    }
}
