package io.kvcluster.node;

import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.coordinator.Coordination;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.peer.clock.CorrectedClock;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.repair.RepairManager;
import io.kvcluster.node.replica.EpochGate;
import io.kvcluster.node.replica.OwnershipRule;
import io.kvcluster.node.replica.TimestampSuffix;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.StoreIdentity;
import io.kvcluster.node.version.Actor;
import io.kvcluster.ring.Ring;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a {@link NodeCore} that keep its safety rules. {@link #PRODUCTION} is what ships; tests override one
 * to see that a run without that rule is caught.
 */
public interface NodeComponents {
    NodeComponents PRODUCTION = new NodeComponents() {};

    /** What replicas write to and read from: nothing is acknowledged or shown before it is durable. */
    default RecordStore records(Store store) {
        return store;
    }

    /** A question that meets a version on its way to the disk waits: a power cut may take back only what was never shown. */
    default boolean showsDurableOnly() {
        return true;
    }

    /** Replicas leave a key to the partition's group when that takes it over. */
    default boolean keeps(OwnershipRule rule) {
        return true;
    }

    /** How groups go about it. */
    default GroupSettings groups(GroupSettings designed) {
        return designed;
    }

    /** The actor whose stamps a store gives: another one after each unclean end, so that no dot is given twice. */
    default Actor actor(StoreIdentity identity) {
        return new Actor(identity.storeId(), identity.incarnation());
    }

    /** What stamps follow: a wall clock that is wrong moves neither this node's nor any other's. */
    default LongSupplier time(CorrectedClock members, Clock own) {
        return members;
    }

    /** No two stores give one stamp: each version of a key has a number of its own. */
    default TimestampSuffix ending(Supplier<@Nullable Ring> rings, String storeId) {
        return new TimestampSuffix(rings, storeId);
    }

    /** Under which ring a replica acts. */
    default EpochGate gate(Supplier<@Nullable Ring> rings, String storeId) {
        return new EpochGate(rings, storeId);
    }

    /** What makes replicas equal again. */
    default RepairManager repair(RepairContext setup, RepairEvents events) {
        return new RepairManager(setup, events);
    }

    /** What levels mean. */
    default Coordination coordination(Coordination.Setup setup, OperationEvents events) {
        return new Coordination(setup, events);
    }
}
