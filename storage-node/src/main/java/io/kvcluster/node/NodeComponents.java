package io.kvcluster.node;

import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;

/** Creates the components of a {@link NodeCore} that a simulation wraps, for example to trace every append. */
public interface NodeComponents {
    NodeComponents PRODUCTION = new NodeComponents() {};

    /** The store that replicas read and write. */
    default RecordStore records(Store store) {
        return store;
    }

    default NodeRepair repair(RepairContext context, RepairEvents events) {
        return new NodeRepair(context, events);
    }
}
