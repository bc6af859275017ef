package io.kvcluster.node;

import io.kvcluster.node.membership.Readiness;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.proto.admin.NodeStatus.Phase;
import java.util.function.BooleanSupplier;

/** The node's lifecycle phase, for probes, peers and the operator. Thread-safe. */
final class NodeHealth implements HealthView, Readiness {
    private volatile Health health = new Health(Phase.RECOVERING, "the store is being opened");

    private volatile boolean clocksCompared;
    private volatile boolean warmingUp;
    private volatile BooleanSupplier hasData = () -> false;

    NodeHealth(boolean warmsUp) {
        warmingUp = warmsUp;
    }

    @Override
    public Health current() {
        return health;
    }

    /** The health that probes see. A node is not ready until it has compared clocks and warmed up, but already serves its peers. */
    Health forClients() {
        Health now = health;
        if (now.ready() && !clocksCompared) {
            return new Health(Phase.RECOVERING, "the node is comparing its clock with those of the other members");
        }
        return now.ready() && warmingUp ? new Health(Phase.RECOVERING, "the node is warming up") : now;
    }

    @Override
    public boolean ready() {
        return health.ready();
    }

    @Override
    public boolean warmingUp() {
        return warmingUp;
    }

    @Override
    public boolean hasData() {
        return hasData.getAsBoolean();
    }

    void reportData(BooleanSupplier source) {
        hasData = source;
    }

    void warmedUp() {
        warmingUp = false;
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
