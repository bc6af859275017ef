package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.consensus.GroupRule;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.coordinator.Coordination;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.coordinator.WeakenedCoordination;
import io.kvcluster.node.repair.ForgetsByTimer;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.repair.RepairManager;
import io.kvcluster.node.replica.OwnershipRule;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import java.util.function.BiFunction;

/** The rules by which groups and quorums decide on the same keys, each with one taken away. */
enum GroupFault {
    QUORUMS_WRITE_OWNED_KEYS(without(OwnershipRule.REFUSE_WRITES)),
    QUORUMS_WRITE_BACK_OWNED_KEYS(without(OwnershipRule.REFUSE_WRITE_BACKS)),
    QUORUMS_READ_OWNED_KEYS(coordinated(WeakenedCoordination::readsOwnedKeys)),
    SKIP_VERSION_QUESTION(coordinated(WeakenedCoordination::withoutVersionQuestion)),
    DENY_A_FENCED_WRITE(coordinated(WeakenedCoordination::deniesFencedWrites)),
    COLLECT_OWNED_KEYS(
            new NodeComponents() {
                @Override
                public boolean keeps(OwnershipRule rule) {
                    return rule != OwnershipRule.NEVER_COLLECT;
                }

                /** Repair itself looks only where it has counted tombstones of quorums. */
                @Override
                public RepairManager repair(RepairContext setup, RepairEvents events) {
                    ForgetsByTimer.collectForEver(setup.replicas());
                    return new RepairManager(setup, events);
                }
            },
            454),
    FORGET_FENCES(
            new NodeComponents() {
                @Override
                public RecordStore records(Store store) {
                    return new ForgetsFences(store);
                }
            },
            200) {
        /** The last look at the disks sees fences that the nodes forgot: that says nothing of what clients saw. */
        @Override
        boolean isShownBy(String violation) {
            return !violation.startsWith("no progress");
        }
    },
    ANSWER_WITHOUT_A_FENCE(without(GroupRule.ANSWER_BEHIND_THE_FENCE)),
    FENCE_TOO_FEW(without(GroupRule.FENCE_EACH_QUORUM)),

    JUDGE_BY_WHAT_IS_COMMITTED(without(GroupRule.JUDGE_BY_THE_WHOLE_LOG)),
    ANSWER_BEFORE_THE_COMMIT(without(GroupRule.ANSWER_WHAT_IS_COMMITTED)),
    READ_BEFORE_THE_TAKE_OVER(without(GroupRule.READ_AFTER_THE_TAKE_OVER)),
    MISMATCH_OF_AN_OLD_LEADER(without(GroupRule.CONFIRM_A_MISMATCH));

    private final NodeComponents rules;
    private final long known;

    GroupFault(NodeComponents rules) {
        this(rules, SimRuns.FIRST_SEED);
    }

    /** @param known a seed that showed it, where few do */
    GroupFault(NodeComponents rules, long known) {
        this.rules = rules;
        this.known = known;
    }

    boolean isShownBy(String violation) {
        return true;
    }

    /** Of those that few seeds show, five times as many are searched. */
    boolean isFound(long seeds) {
        return SimRuns.oneShows(
                known == SimRuns.FIRST_SEED ? seeds : 5 * seeds,
                seed -> run(seed).violation().filter(this::isShownBy).isPresent(),
                known);
    }

    private static NodeComponents coordinated(BiFunction<Coordination.Setup, OperationEvents, Coordination> weakened) {
        return new NodeComponents() {
            @Override
            public Coordination coordination(Coordination.Setup setup, OperationEvents events) {
                return weakened.apply(setup, events);
            }
        };
    }

    static NodeComponents without(OwnershipRule broken) {
        return new NodeComponents() {
            @Override
            public boolean keeps(OwnershipRule rule) {
                return rule != broken;
            }
        };
    }

    static NodeComponents without(GroupRule rule) {
        return new NodeComponents() {
            @Override
            public GroupSettings groups(GroupSettings designed) {
                return designed.without(rule);
            }
        };
    }

    Simulation.Result run(long seed) {
        return Simulation.run(SimPlan.of(seed).under(Policy.GROUPS), rules, Simulation.Sabotage.NOTHING, false);
    }
}
