package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.peer.PeerConfig;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.ring.RingJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prints what an idle cluster costs per node, for docs/results/scale.md, and then removes one of its three zones. */
@Tag("lengthy")
class LargeClusterTest {
    private static final int PARTITIONS = 256;
    private static final Duration IDLE = Duration.ofSeconds(15);
    private static final long MAX_MESSAGES_PER_PEER = 3;
    private static final long MAX_MESSAGES_PER_GROUP = 30;
    private static final long MAX_RAFT_MESSAGES_PER_PEER = 7;

    private MoveScript script;

    @ParameterizedTest
    @ValueSource(ints = {3, 12, 100})
    void anIdleClusterIsQuietAndSurvivesTheLossOfAZone(int nodes) {
        SimRun run = new SimRun(1, false);
        run.productionIntervals = true;
        run.sizeFactor = 4;
        Site site = new Site(new SimWan(run, LinkSettings.DEFAULT), "large").withPartitions(PARTITIONS);
        script = new MoveScript(nodes, 3, 2, 2, NodeSetup.DEFAULT.at(site));
        awaitLinks();
        write("first");
        script.operator.setPaused(true);
        script.cluster.world.runForMillis(IDLE.toMillis());
        measureIdle(nodes);

        List<SimMachine> zone = script.machines(script.ring().members().stream()
                .filter(member -> member.getZone().equals("zone-1"))
                .toList());
        assertThat(zone).hasSize(nodes / 3);
        zone.forEach(SimMachine::kill);
        script.cluster.world.runForMillis(
                2 * PeerConfig.defaults().suspectAfter().toMillis());
        assertValues(script.cluster.machines.getFirst(), "first");
        write("second");

        zone.forEach(SimMachine::boot);
        awaitLinks();
        assertValues(zone.getFirst(), "second");
        write("third");
        assertThat(script.cluster.violation()).isEmpty();
    }

    private void awaitLinks() {
        script.cluster.await(
                "all nodes are linked",
                () -> script.cluster.converged(script.ring().epoch())
                        && script.cluster.machines.stream()
                                .allMatch(machine ->
                                        StrongScript.core(machine).peers().hasComparedClocks()));
    }

    private void measureIdle(int nodes) {
        List<PeerFrame> frames = new ArrayList<>();
        script.cluster.network.edit((_, _, frame) -> {
            frames.add(frame);
            return frame;
        });
        script.cluster.world.runForMillis(IDLE.toMillis());
        script.cluster.network.edit((_, _, frame) -> frame);

        long nodeSeconds = nodes * IDLE.toSeconds();
        List<PeerMessage> messages = frames.stream()
                .flatMap(frame -> frame.getMessagesList().stream())
                .toList();
        long raft = messages.stream()
                .filter(message -> message.hasGroupMessage() || message.hasGroupHeartbeats())
                .count();
        long other = (messages.size() - raft) / nodeSeconds;
        long links = script.cluster.network.openLinkEnds() / nodes;
        System.out.printf(
                Locale.ROOT,
                "%d nodes, per node: %d links, and per second %d Raft messages, %d others, %d frames and %d bytes; ring of %d bytes%n",
                nodes,
                links,
                raft / nodeSeconds,
                other,
                frames.size() / nodeSeconds,
                frames.stream().mapToLong(PeerFrame::getSerializedSize).sum() / nodeSeconds,
                RingJson.write(script.ring().table()).length());
        assertThat(links).as("links per node").isBetween(nodes - 1L, 2 * (nodes - 1L));
        assertThat(other)
                .as("messages per node and second, without Raft")
                .isLessThanOrEqualTo(MAX_MESSAGES_PER_PEER * (nodes - 1L));
        assertThat(raft / IDLE.toSeconds())
                .as("Raft messages per second")
                .isLessThanOrEqualTo(Math.min(
                        MAX_MESSAGES_PER_GROUP * PARTITIONS / 2, MAX_RAFT_MESSAGES_PER_PEER * nodes * (nodes - 1)));
    }

    /** One key per partition. Raft owns every second one. */
    private static ConsistencyLevel level(int partition) {
        return partition % 2 == 0 ? ConsistencyLevel.STRONG : ConsistencyLevel.QUORUM;
    }

    private void write(String value) {
        IntStream.range(0, PARTITIONS)
                .forEach(partition -> assertThat(script.put(
                                script.cluster.machines.getFirst(), script.keyOf(partition), value, level(partition)))
                        .isInstanceOf(Outcome.Applied.class));
    }

    private void assertValues(SimMachine coordinator, String value) {
        IntStream.range(0, PARTITIONS)
                .forEach(partition -> assertThat(script.get(coordinator, script.keyOf(partition), level(partition)))
                        .containsExactly(value));
    }
}
