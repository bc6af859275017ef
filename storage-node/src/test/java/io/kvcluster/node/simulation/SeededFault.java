package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.coordinator.Coordination;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.coordinator.WeakenedCoordination;
import io.kvcluster.node.repair.ForgetsByTimer;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.repair.RepairManager;
import io.kvcluster.node.replica.EpochGate;
import io.kvcluster.node.replica.TimestampSuffix;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.StoreIdentity;
import io.kvcluster.node.version.Actor;
import io.kvcluster.ring.Ring;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rules of the protocol, each with one taken away: a simulation that does not notice proves nothing. */
enum SeededFault {
    SKIP_FSYNC(NodeComponents.PRODUCTION, Simulation.Sabotage.NO_FSYNC),
    ACKNOWLEDGE_BEFORE_FSYNC(new NodeComponents() {
        @Override
        public RecordStore records(Store store) {
            return new EarlyRecords(store, true);
        }
    }),
    SHOW_BEFORE_FSYNC(new NodeComponents() {
        @Override
        public RecordStore records(Store store) {
            return new EarlyRecords(store, false);
        }

        @Override
        public boolean showsDurableOnly() {
            return false;
        }
    }),
    DROP_HINTS(new NodeComponents() {
        @Override
        public RepairManager repair(RepairContext setup, RepairEvents events) {
            return new RepairManager(setup, events) {
                @Override
                public void storeHint(int partition, Key key, byte[] record, long hlc, String storeId) {}
            };
        }
    }),
    DROP_TOMBSTONES_BY_TIMER(ForgetsByTimer.RULES),
    /** All stores stamp as one actor. */
    REUSE_A_DOT(new NodeComponents() {
        @Override
        public Actor actor(StoreIdentity identity) {
            return new Actor(1, 1);
        }
    }),
    /** All stores end their stamps alike. */
    END_STAMPS_ALIKE(new NodeComponents() {
        @Override
        public TimestampSuffix ending(Supplier<@Nullable Ring> rings, String storeId) {
            return new TimestampSuffix(rings, storeId) {
                @Override
                public OptionalInt current() {
                    return OptionalInt.of(0);
                }
            };
        }
    }),
    SKIP_VERSION_QUESTION(new NodeComponents() {
        @Override
        public Coordination coordination(Coordination.Setup setup, OperationEvents events) {
            return WeakenedCoordination.withoutVersionQuestion(setup, events);
        }
    }),
    SKIP_WRITE_BACK(new NodeComponents() {
        @Override
        public Coordination coordination(Coordination.Setup setup, OperationEvents events) {
            return WeakenedCoordination.withoutWriteBack(setup, events);
        }
    }),
    REFUSE_NO_STALE_EPOCH(new NodeComponents() {
        @Override
        public EpochGate gate(Supplier<@Nullable Ring> rings, String storeId) {
            return new EpochGate(rings, storeId) {
                @Override
                public @Nullable Refusal check(int partition, long epoch) {
                    return super.check(partition, Long.MAX_VALUE);
                }
            };
        }
    });

    private final NodeComponents rules;
    private final Simulation.Sabotage sabotage;

    SeededFault(NodeComponents rules) {
        this(rules, Simulation.Sabotage.NOTHING);
    }

    SeededFault(NodeComponents rules, Simulation.Sabotage sabotage) {
        this.rules = rules;
        this.sabotage = sabotage;
    }

    Simulation.Result run(long seed) {
        return Simulation.run(SimPlan.of(seed), rules, sabotage, false);
    }
}
