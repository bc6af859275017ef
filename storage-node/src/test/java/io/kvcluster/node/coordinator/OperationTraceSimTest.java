package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.version.ConflictPolicy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the trace events that operations emit on three nodes. */
class OperationTraceSimTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedCluster cluster = cluster();

    private static SimulatedCluster cluster() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, ConflictPolicy.LAST_WRITER_WINS);
        cluster.lossRate = 0;
        cluster.traced = true;
        return cluster;
    }

    @Test
    void aQuorumWriteTracesVersionQueriesWritesAndResponses() {
        List<String> told = run(0, put("v"));
        assertThat(told)
                .startsWith("PUT at node-0", "asked node-0 VERSION_QUESTION", "asked node-1 VERSION_QUESTION")
                .contains("asked node-1 WRITE", "asked node-2 WRITE", "answered node-0")
                .contains("node-1 served VERSION_QUESTION of " + RecordingOperationTrace.CONTEXT)
                .contains("finished QUORUM Applied");
        assertThat(told.indexOf("asked node-1 WRITE")).isLessThan(told.indexOf("finished QUORUM Applied"));
        assertThat(told).doesNotContain("hedged");
    }

    @Test
    void aReadOfAStaleReplicaTracesTheMergeAndTheWriteBack() {
        cluster.nodes.get(2).cutOff = true;
        run(0, put("v"));
        cluster.nodes.get(2).cutOff = false;
        List<String> told = run(2, SimulatedCluster.get("key", cluster.time.now() + SECOND));
        assertThat(told)
                .containsSubsequence(
                        "asked node-2 READ",
                        "asked node-0 READ",
                        "merged 1",
                        "asked node-2 WRITE_BACK",
                        "repaired node-2",
                        "finished QUORUM Read");
    }

    @Test
    void aReplicaThatIsSlowIsHedged() {
        run(0, put("v"));
        cluster.nodes.get(1).pausedUntil = cluster.time.now() + SECOND;
        List<String> told = run(0, SimulatedCluster.get("key", cluster.time.now() + SECOND));
        assertThat(told)
                .containsSubsequence("asked node-1 READ", "hedged", "asked node-2 READ", "finished QUORUM Read");
    }

    /** The replica responds to the read, and is paused before it can store the newer value. */
    @Test
    void aWriteBackToASlowReplicaIsHedged() {
        Outcome[] outcome = submit(0, put("v"));
        cluster.time.runUntil(() -> cluster.traceEvents.contains("asked node-2 WRITE"));
        cutOffOthers(true); // drops the write requests in flight
        cluster.time.runUntil(() -> outcome[0] != null);
        cutOffOthers(false);

        Outcome[] read = submit(0, SimulatedCluster.get("key", cluster.time.now() + SECOND));
        cluster.time.runUntil(() -> cluster.traceEvents.contains("answered node-1"));
        cluster.nodes.get(1).pausedUntil = cluster.time.now() + 2 * SECOND;
        cluster.time.runUntil(() -> read[0] != null);
        assertThat(cluster.traceEvents)
                .containsSubsequence(
                        "asked node-1 WRITE_BACK",
                        "asked node-2 WRITE_BACK",
                        "hedged",
                        "repaired node-2",
                        "finished QUORUM Read");
    }

    private void cutOffOthers(boolean cutOff) {
        cluster.nodes.get(1).cutOff = cutOff;
        cluster.nodes.get(2).cutOff = cutOff;
    }

    @Test
    void anUntracedOperationEmitsNoEventsAndSendsNoTraceContext() {
        cluster.traced = false;
        assertThat(run(0, put("v"))).isEmpty();
        Outcome[] outcome = submit(0, SimulatedCluster.get("key", cluster.time.now() + SECOND));
        // Peers with tracing enabled receive no trace context to join.
        cluster.traced = true;
        cluster.time.runUntil(() -> outcome[0] != null);
        assertThat(cluster.traceEvents).isEmpty();
    }

    private Command put(String value) {
        return new Command.Put(
                Key.of("key"),
                value.getBytes(StandardCharsets.UTF_8),
                new byte[0],
                0,
                RequestContexts.of(ConsistencyLevel.QUORUM, cluster.time.now() + SECOND));
    }

    /** Runs the command until it completes, and returns its trace events. */
    private List<String> run(int node, Command command) {
        Outcome[] outcome = submit(node, command);
        cluster.time.runUntil(() -> outcome[0] != null);
        return new ArrayList<>(cluster.traceEvents);
    }

    private Outcome[] submit(int node, Command command) {
        cluster.traceEvents.clear();
        Outcome[] outcome = new Outcome[1];
        cluster.submit(cluster.nodes.get(node), command, got -> outcome[0] = got);
        return outcome;
    }
}
