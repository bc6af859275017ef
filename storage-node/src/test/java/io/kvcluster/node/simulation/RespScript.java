package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import io.kvcluster.node.rpc.resp.RespServer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Connects Redis clients to the nodes of simulated clusters. */
abstract class RespScript {
    private final Map<NodeCore, MemoryConnection.Port> ports = new IdentityHashMap<>();

    RedisSettings settings = new RedisSettings(true, false, false, true);

    MemoryConnection connect(SimMachine machine) {
        NodeCore core = StrongScript.core(machine);
        SimCluster cluster = machine.cluster;
        return ports.computeIfAbsent(
                        core,
                        _ -> new MemoryConnection.Port(
                                core.clients(),
                                core.memory(),
                                machine.clock,
                                new RespServer.Setup(
                                        settings,
                                        cluster.scripts.get(machine.name),
                                        core.lookups(),
                                        core.clusterState(),
                                        cluster.world.newRandom("resp " + ports.size()),
                                        () -> {})))
                .connect((nanos, task) -> cluster.world.at(nanos, () -> {
                    if (core.equals(machine.core())) {
                        task.run();
                    }
                }));
    }

    List<String> run(MoveScript script, SimMachine machine, String... commands) {
        MemoryConnection client = connect(machine).send(commands);
        script.await("the replies", () -> client.replies().size() == commands.length);
        return client.replies();
    }

    List<String> run(MoveScript script, String... commands) {
        return run(script, LinkScript.first(script), commands);
    }

    static MoveScript start(int machines, NodeSetup setup) {
        MoveScript script = new MoveScript(machines, 3, 2, 2, setup);
        script.cluster.runsScripts = true;
        restart(script);
        return script;
    }

    /** Three nodes, without the keys that have started the elections. */
    MoveScript startEmpty() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        run(script, "DEL " + run(script, "KEYS *").getFirst().replaceAll("[\\[\\],]", ""));
        ports.clear();
        return script;
    }

    static void restart(MoveScript script) {
        LinkScript.restart(script);
        script.electLeaders();
    }

    List<String> refusals(SimMachine machine) {
        return ports.get(StrongScript.core(machine)).stats().refusals.all().stream()
                .map(kind -> kind.command() + " " + kind.cause().label)
                .toList();
    }

    static String[] each(int count, IntFunction<String> command) {
        return IntStream.range(0, count).mapToObj(command).toArray(String[]::new);
    }
}
