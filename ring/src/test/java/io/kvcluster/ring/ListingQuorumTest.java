package io.kvcluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Partition 0 is on members 0, 1 and 2. A write quorum of 0 stands for leaderless mode. Listings are given as member indexes, and an L marks the
 * confirmed leader.
 */
class ListingQuorumTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0 1, true",
        "0, 0 0, false",
        "0, 0 3, false",
        "0, L0, false",
        "1, 1 2, false",
        "1, 0 1 2, true",
        "1, L0, true",
        "1, L3, false",
        "2, 1 2, true",
        "3, 1, false",
        "3, 1 2, true"
    })
    void withoutAMove(int write, String listings, boolean reached) {
        assertThat(isReached(table(write), listings)).isEqualTo(reached);
    }

    /** The partition moves to members 1, 2 and 3. */
    @ParameterizedTest
    @CsvSource({
        "COPY, 0, 0, 0 1, true",
        "COPY, 0, 0, 1 3, false",
        "COPY, 1, 2, 1 2, false",
        "COPY, 2, 1, 1 2, true",
        "COPY, 1, 0, L0, true",
        "COPY, 0, 1, L0, false",
        "BACK, 1, 2, 1 2, false",
        "READ_NEW, 0, 0, 2 3, false",
        "READ_NEW, 0, 0, 0 1, false",
        "READ_NEW, 0, 0, 1 2, true",
        "READ_NEW, 1, 2, 1 2 3, false",
        "READ_NEW, 2, 1, 0 1 2, false",
        "READ_NEW, 2, 1, L3, true",
        "READ_NEW, 1, 0, L1, false",
        "READ_NEW, 1, 0, L1 2, true",
        "READ_NEW, 0, 1, 1 2, false",
        "READ_NEW, 0, 1, L1, false",
        "READ_NEW, 0, 1, L1 2, true"
    })
    void duringAMove(MovePhase phase, int write, int targetWrite, String listings, boolean reached) {
        RingTable.Builder table = table(write);
        table.getPartitionsBuilder(0)
                .setChangedEpoch(phase == MovePhase.COPY ? 6 : 7)
                .setMove(Move.newBuilder()
                        .addAllReplicas(List.of(1, 2, 3))
                        .setRead(2)
                        .setWrite(targetWrite == 0 ? 2 : targetWrite)
                        .setSingleLeader(targetWrite > 0)
                        .setPhase(phase)
                        .setCopyEpoch(6));
        if (targetWrite > 0) {
            table.setMode(Mode.SINGLE_LEADER);
        }

        assertThat(isReached(table, listings)).isEqualTo(reached);
    }

    private static RingTable.Builder table(int write) {
        RingTable.Builder table = Rings.table().setEpoch(7).setPreviousHash("a".repeat(64));
        table.addMembers(table.getMembers(2).toBuilder()
                .setIndex(3)
                .setName("demo-3")
                .setAddress("demo-3")
                .setStoreId("0000000000000004"));
        if (write > 0) {
            Partition.Builder partition = table.setMode(Mode.SINGLE_LEADER).getPartitionsBuilder(0);
            partition.setSingleLeader(true).setWrite(write);
        }
        return table;
    }

    private static boolean isReached(RingTable.Builder table, String listings) {
        Ring ring = Ring.require(Rings.withHash(table));
        ListingQuorum quorum = new ListingQuorum(ring, 0);
        for (String listing : listings.split(" ", -1)) {
            int member = Integer.parseInt(listing.replace("L", ""));
            quorum.add(ring.members().get(member).getStoreId(), listing.startsWith("L"));
        }
        return quorum.isReached();
    }
}
