package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.peer.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica with a full disk lets another one coordinate its leaderless puts. */
class OneDiskFullTest extends RespScript {
    private static final List<ConsistencyLevel> LEVELS =
            List.of(ConsistencyLevel.ONE, ConsistencyLevel.EVENTUAL, ConsistencyLevel.QUORUM);

    private final MoveScript script = new MoveScript(5, 3, 2, 2, NodeSetup.DEFAULT);
    private final Key key = script.keyOf(0);
    private final List<SimMachine> replicas = script.machines(script.ring().replicas(0));
    private final SimMachine full = replicas.getFirst();
    private final SimMachine nonReplica = MoveScript.firstNotIn(script.cluster.machines, replicas);

    /** The receivers of forwarded requests. */
    private final List<String> coordinators = new ArrayList<>();

    /** @param announced false if the other nodes never learn of it */
    private void fill(List<SimMachine> machines, boolean announced) {
        script.awaitSettled();
        script.cluster.network.edit((_, to, frame) -> {
            PeerFrame.Builder edited = frame.toBuilder();
            edited.getMessagesBuilderList().forEach(message -> {
                if (message.hasForwardRequest()) {
                    coordinators.add(to);
                } else if (message.hasHeartbeat() && !announced) {
                    message.getHeartbeatBuilder().clearDiskFull();
                }
            });
            return edited.build();
        });
        machines.forEach(machine -> machine.limitFreeSpace(2L * SimCluster.SEGMENT_BYTES));
        script.await(
                "the disks are full",
                () -> machines.stream()
                        .allMatch(
                                machine -> core(machine).store().report().log().diskFull()));
        script.cluster.world.runForMillis(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyNodeServesPuts(boolean announced) {
        fill(List.of(full), announced);

        for (SimMachine node : script.cluster.machines) {
            for (ConsistencyLevel level : LEVELS) {
                applied(script.put(node, key, node.name + level, level));
                script.cluster.world.runForMillis(50);
                assertThat(script.get(node, key, ConsistencyLevel.QUORUM)).containsExactly(node.name + level);
            }
        }
        assertThat(run(script, full, "SET " + key + " set")).containsExactly("OK");
        assertThat(run(script, full, "GET " + key)).containsExactly("set");

        full.setDiskFull(false);
        script.cluster.world.runForMillis(3_000);
        coordinators.clear();
        applied(script.put(full, key, "own", ConsistencyLevel.ALL));
        assertThat(coordinators).isEmpty();
    }

    @Test
    void aNodeThatIsNoReplicaAvoidsTheFullOne() {
        fill(List.of(full), true);

        applied(script.put(nonReplica, key, "v", ConsistencyLevel.QUORUM));
        assertThat(coordinators).hasSize(1).doesNotContain(full.name);
    }

    @Test
    void levelsThatNeedTheFullDiskAreRefused() {
        fill(List.of(full), true);

        refused(script.put(full, key, "v", ConsistencyLevel.LOCAL), Reason.DISK_FULL);
        for (SimMachine node : script.cluster.machines) {
            refused(script.put(node, key, "v", ConsistencyLevel.ALL), Reason.DISK_FULL);
        }
        assertThat(script.get(full, key, ConsistencyLevel.ALL)).isEmpty();
    }

    @Test
    void eachReplicaIsTriedOnceIfAllAreFull() {
        fill(replicas, false);

        for (SimMachine node : List.of(full, nonReplica)) {
            coordinators.clear();
            refused(script.put(node, key, "v", ConsistencyLevel.QUORUM), Reason.DISK_FULL);
            assertThat(coordinators)
                    .containsExactlyInAnyOrderElementsOf(replicas.stream()
                            .filter(replica -> !replica.equals(node))
                            .map(replica -> replica.name)
                            .toList());
        }
    }

    @Test
    void aPutThatMayHaveArrivedIsNotRepeated() {
        fill(List.of(full), true);
        replicas.forEach(from -> script.cluster.network.slow(from.name, full.name, 20_000_000));
        AtomicReference<Outcome> put = script.putAsync(full, key, "v", ConsistencyLevel.EVENTUAL);
        script.await("the put has arrived", () -> !coordinators.isEmpty());
        script.cluster.network.breakLinks(full.name, coordinators.getFirst());
        script.await("the put ends", () -> put.get() != null);

        assertThat(put.get()).isInstanceOf(Outcome.Unknown.class);
        assertThat(coordinators).hasSize(1);
    }

    @Test
    void aReplicaThatHasDiscardedItsDataPassesWritesOn() {
        script.awaitSettled();
        new MessageGate(script).hold(sent -> sent.message().hasExchangeRequest());
        script.discardReplica(full, 0);

        assertThat(script.put(full, key, "v", ConsistencyLevel.QUORUM))
                .isInstanceOfSatisfying(
                        Outcome.Applied.class,
                        put -> assertThat(put.servedBy().node()).isNotEqualTo(full.name));
    }
}
