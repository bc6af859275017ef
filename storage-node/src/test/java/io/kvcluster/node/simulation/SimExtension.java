package io.kvcluster.node.simulation;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Adds clients and checks to a {@link Simulation} or a {@link MovingSimulation}. */
interface SimExtension {
    SimExtension NONE = new SimExtension() {};

    default NodeSetup setup() {
        return NodeSetup.DEFAULT;
    }

    /** Called before the clients start. The faults continue until it has returned and the clients have finished. */
    default void start(SimCluster cluster, Clients clients) {}

    /**
     * Called after the faults have stopped and the clients' history has passed its checks.
     *
     * @param checks validates a history as the clients' history was
     */
    default void finish(List<SimMachine> serving, Function<List<SimOperation>, Optional<String>> checks) {}
}
