package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Recovery;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ring change with which an administrator accepts the loss of acknowledged writes. It marks the lost members' disks as gone without the
 * checks of {@link Brakes}; {@link RingMachine} then rebuilds their partitions from the surviving replicas.
 */
public final class ForcedRecovery {
    private ForcedRecovery() {}

    /** @param lost store IDs of the members to exclude; empty if all members survive and only Raft groups lost data */
    public static RingCheck apply(Ring ring, Set<String> lost) {
        Set<String> excluded = new TreeSet<>(ring.table().getRecovery().getExcludedStoresList());
        excluded.addAll(lost);
        return RingChange.next(ring, table -> {
            table.setRecovery(Recovery.newBuilder().setEpoch(ring.epoch() + 1).addAllExcludedStores(excluded));
            markGone(table, lost);
        });
    }

    private static void markGone(RingTable.Builder table, Set<String> lost) {
        for (Member.Builder member : table.getMembersBuilderList()) {
            if (lost.contains(member.getStoreId())) {
                member.setState(MemberState.REPLACED).setDiskGone(true);
            }
        }
    }
}
