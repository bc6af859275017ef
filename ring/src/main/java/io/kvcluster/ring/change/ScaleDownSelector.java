package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the members to remove in a scale-down. Members that are already leaving come first. After that, each pick is
 * the highest ordinal in the largest remaining zone.
 */
public final class ScaleDownSelector {
    private static final Comparator<Member> BY_ORDINAL =
            Comparator.<Member>comparingInt(member -> ordinal(member.getName())).thenComparing(Member::getName);

    private ScaleDownSelector() {}

    /**
     * Returns the store IDs to remove; empty if the ring has at most {@code remain} members.
     *
     * @param targetCount number of members to keep, at least 1
     */
    public static Set<String> choose(Ring ring, int targetCount) {
        List<Member> members = new ArrayList<>();
        Map<String, Integer> sizes = new HashMap<>();
        for (Member member : ring.members()) {
            if (member.getState() != MemberState.REPLACED) {
                members.add(member);
                sizes.merge(member.getZone(), 1, Integer::sum);
            }
        }
        Set<String> leave = new TreeSet<>();
        while (members.size() > targetCount) {
            Member next = members.stream()
                    .max(Comparator.<Member, Boolean>comparing(member -> member.getState() == MemberState.LEAVING)
                            .thenComparing(member -> sizes.getOrDefault(member.getZone(), 0))
                            .thenComparing(BY_ORDINAL))
                    .orElseThrow();
            members.remove(next);
            sizes.merge(next.getZone(), -1, Integer::sum);
            leave.add(next.getStoreId());
        }
        return leave;
    }

    /** Returns 12 for {@code demo-12}, or -1 if the name has no ordinal. */
    static int ordinal(String name) {
        String digits = name.substring(name.lastIndexOf('-') + 1);
        return digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : -1;
    }
}
