package io.kvcluster.operator.moves;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.ForcedRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a forced recovery for the status and for events. kubectl kv prints each sentence on its own line. */
final class RecoveryText {
    private RecoveryText() {}

    static String of(Ring ring, Losses losses, ForcedRecovery.Preview preview) {
        List<String> excluded = preview.excluded().stream()
                .map(member -> member.getName() + " (store " + member.getStoreId()
                        + (losses.unreachable().contains(member)
                                ? " is unreachable; its volume may be intact)"
                                : " is lost)"))
                .toList();
        return "Surviving members: " + names(preview.survivors())
                + ". Members to exclude permanently: " + orNone(String.join(", ", excluded))
                + ". Partitions with a surviving replica that may lose acknowledged writes: "
                + ranges(preview.mayLoseWrites())
                + ". Partitions without a surviving replica, which restart empty: "
                + ranges(preview.withoutSurvivor())
                + ". A transaction that wrote to such a partition may remain only in part"
                + (!ring.link().isBound()
                        ? ""
                        : ring.link().isSecondary()
                                ? ". The primary then sends all its data again"
                                : ". The link then stops for good, so that the secondary keeps its copy");
    }

    static String names(List<Member> members) {
        return orNone(members.stream().map(Member::getName).sorted().collect(Collectors.joining(", ")));
    }

    /** For example {@code 5 (0-3, 7)}. */
    private static String ranges(List<Integer> sorted) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < sorted.size(); i++) {
            if (i + 1 == sorted.size() || sorted.get(i + 1) != sorted.get(i) + 1) {
                ranges.add(first == i ? sorted.get(i).toString() : sorted.get(first) + "-" + sorted.get(i));
                first = i + 1;
            }
        }
        return sorted.isEmpty() ? "none" : sorted.size() + " (" + String.join(", ", ranges) + ")";
    }

    private static String orNone(String list) {
        return list.isEmpty() ? "none" : list;
    }
}
