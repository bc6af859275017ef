package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.coordinator.SimulatedCluster.SimulatedNode;
import io.kvcluster.node.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The change feed treats every state that a replica reported as delivered, once that replica has read the key. */
class RecordReaderTest {
    private static final long MILLIS = 1_000_000;
    private static final Key KEY = Key.of("key");
    private static final String RESULT = "the versions that the read returned";

    @Test
    void theResultIncludesTheLocalRecordIfTheOtherReplicasRespondFirst() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3, ConflictPolicy.LAST_WRITER_WINS);
        cluster.lossRate = 0;
        SimulatedNode holder = cluster.nodes.getFirst();
        writeOnlyTo(cluster, holder);
        holder.disk.readNanos = 200 * MILLIS;

        List<Optional<ReadRecord>> results = new ArrayList<>();
        Objects.requireNonNull(holder.coordination)
                .records()
                .read(
                        cluster.ring.partitionOf(KEY.bytes()),
                        KEY,
                        cluster.time.now() + 2_000 * MILLIS,
                        () -> true,
                        read -> results.add(Optional.ofNullable(read)));
        cluster.time.runUntil(() -> !results.isEmpty());

        assertThat(results.getFirst().orElseThrow().record().meta().siblings())
                .as(RESULT)
                .hasSize(1);
    }

    @Test
    @Tag("tier2")
    void aReadWithoutTheLocalRecordIsDetected() {
        Throwable failure = PlantedFault.READ_OMITS_SLOW_LOCAL_RECORD.apply(
                () -> catchThrowable(this::theResultIncludesTheLocalRecordIfTheOtherReplicasRespondFirst));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining(RESULT);
    }

    private static void writeOnlyTo(SimulatedCluster cluster, SimulatedNode holder) {
        List<Outcome> written = new ArrayList<>();
        RequestContext request = RequestContexts.of(ConsistencyLevel.LOCAL, cluster.time.now() + 1_000 * MILLIS);
        holder.cutOff = true;
        cluster.submit(holder, new Command.Put(KEY, new byte[1], new byte[0], 0, request), written::add);
        cluster.time.after(5_000 * MILLIS, () -> holder.cutOff = false);
        cluster.time.runUntil(() -> !holder.cutOff);
        assertThat(written).singleElement().isInstanceOf(Outcome.Applied.class);
    }
}
