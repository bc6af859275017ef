package io.kvcluster.node.coordinator;

import io.kvcluster.ring.Ring;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Delays a key listing until the index includes the partition's Raft writes, which are acknowledged before they are applied. */
final class ListingBarrier {
    /** The Raft writes that the index includes. */
    enum Includes {
        /** Every committed write: this node is the confirmed leader. */
        ALL_COMMITTED,
        /** Every write in this replica's log. */
        OWN_LOG,
        /** The index may lack an acknowledged write that this replica received. */
        UNKNOWN
    }

    private final Supplier<@Nullable Ring> rings;
    private final GroupLeaders groups;
    private final String storeId;

    ListingBarrier(Coordination.Setup setup) {
        this.rings = setup.node().rings();
        this.groups = setup.groups();
        this.storeId = setup.node().storeId();
    }

    /** Call on the partition's loop; {@code then} runs there. */
    void await(int partition, Consumer<Includes> then) {
        Ring ring = rings.get();
        if (ring == null || !ring.isWrittenByLeader(partition) || !storeId.equals(groups.leader(partition))) {
            awaitOwnLog(partition, then);
            return;
        }
        groups.confirmLeadership(partition, confirmed -> {
            if (confirmed) {
                then.accept(Includes.ALL_COMMITTED);
            } else {
                awaitOwnLog(partition, then);
            }
        });
    }

    private void awaitOwnLog(int partition, Consumer<Includes> then) {
        groups.whenLogIsStored(partition, shown -> then.accept(shown ? Includes.OWN_LOG : Includes.UNKNOWN));
    }
}
