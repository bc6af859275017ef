package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A partition is copied after a key has been fenced but before its first Raft entry. Random schedules miss this short
 * window.
 */
class FencedCopyTest {
    private static final int PARTITION = 0;

    @Test
    void aCompleteCopyIncludesFencedKeys() {
        assertThat(copied(MoveFault.NONE)).containsExactly("acknowledged");
    }

    @Test
    @Tag("tier2")
    void skippingFencedKeysLosesAnAcknowledgedWrite() {
        assertThat(MoveFault.COPY_NOTHING_THAT_IS_FENCED.planted.apply(
                        () -> copied(MoveFault.COPY_NOTHING_THAT_IS_FENCED)))
                .isEmpty();
    }

    private static List<String> copied(MoveFault fault) {
        MoveScript script = new MoveScript(3, 3, fault);
        Key key = script.keyOf(PARTITION);
        SimMachine copies = script.cluster.machines.getLast();
        assertThat(script.put(copies, key, "acknowledged", ConsistencyLevel.ALL))
                .isInstanceOf(Outcome.Applied.class);
        script.othersThan(copies).forEach(other -> new ReplicaProbe(script, other, PARTITION).fence(key));

        script.discardReplica(copies, PARTITION);
        script.triggerRepair(copies, PARTITION);
        script.await(
                "the copy is complete",
                () -> !Objects.requireNonNull(copies.core()).store().isSuspect(PARTITION));
        return script.get(copies, key, ConsistencyLevel.LOCAL);
    }
}
