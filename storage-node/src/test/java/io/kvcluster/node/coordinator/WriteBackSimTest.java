package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.coordinator.SimulatedCluster.SimulatedNode;
import io.kvcluster.node.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a quorum read has returned a value that one replica held, the other replicas must return it too. */
@Tag("slow")
class WriteBackSimTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void aLaterQuorumReadReturnsTheValue() {
        assertThat(valuesFoundWithoutTheFirstReplica()).isEqualTo(1);
    }

    @Test
    @Tag("tier2")
    void withoutTheWriteBackTheValueDisappears() {
        assertThat(PlantedFault.SKIP_WRITE_BACK.apply(WriteBackSimTest::valuesFoundWithoutTheFirstReplica))
                .isZero();
    }

    private static Integer valuesFoundWithoutTheFirstReplica() {
        SimulatedCluster cluster = new SimulatedCluster(5, 3, ConflictPolicy.LAST_WRITER_WINS);
        cluster.lossRate = 0;
        SimulatedNode first = cluster.nodes.get(0);
        SimulatedNode second = cluster.nodes.get(1);
        SimulatedNode third = cluster.nodes.get(2);
        second.cutOff = true;
        third.cutOff = true;
        Command put = new Command.Put(
                Key.of("key"),
                new byte[1],
                new byte[0],
                0,
                RequestContexts.of(ConsistencyLevel.LOCAL, cluster.time.now() + SECOND));
        assertThat(run(cluster, first, put)).isInstanceOf(Outcome.Applied.class);
        cluster.time.after(5 * SECOND, () -> second.cutOff = false);
        cluster.time.runUntil(() -> !second.cutOff);

        assertThat(valuesRead(cluster, first)).isEqualTo(1);
        // A repair that starts after the response does not arrive.
        second.cutOff = true;
        first.cutOff = true;
        cluster.time.after(5 * SECOND, () -> {
            second.cutOff = false;
            third.cutOff = false;
        });
        cluster.time.runUntil(() -> !second.cutOff);
        return valuesRead(cluster, third);
    }

    private static int valuesRead(SimulatedCluster cluster, SimulatedNode coordinator) {
        Outcome outcome = run(cluster, coordinator, SimulatedCluster.get("key", cluster.time.now() + SECOND));
        return ((Outcome.Read) outcome).siblings().size();
    }

    private static Outcome run(SimulatedCluster cluster, SimulatedNode coordinator, Command command) {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.submit(coordinator, command, outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }
}
