package io.kvcluster.node;

import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.proto.admin.NodeStatus.Phase;

/** The node's lifecycle phase, for probes, peers and the operator. Thread-safe. */
final class NodeHealth implements HealthView {
    private volatile Health health = new Health(Phase.RECOVERING, "the store is being opened");

    private volatile boolean clocksCompared;

    @Override
    public Health current() {
        return health;
    }

    /** The health that probes see. A node refuses clients until it has compared clocks, but already serves its peers. */
    Health forClients() {
        Health now = health;
        return now.ready() && !clocksCompared
                ? new Health(Phase.RECOVERING, "the node is comparing its clock with those of the other members")
                : now;
    }

    void clocksCompared() {
        clocksCompared = true;
    }

    void recovering(String message) {
        Health before = health;
        if (before.phase() == Phase.RECOVERING || before.phase() == Phase.WAITING_FOR_RING) {
            health = new Health(before.phase(), message);
        }
    }

    void enter(Phase phase, String message) {
        health = new Health(phase, message);
    }
}
