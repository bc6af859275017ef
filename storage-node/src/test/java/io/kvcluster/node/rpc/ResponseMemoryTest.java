package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.TestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private static final long MIB = 1024 * 1024;

    private long nanos;
    private final ResponseMemory memory = new ResponseMemory(TestMemory.account(16 * MIB), new Clock() {
        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long nanos() {
            return nanos;
        }
    });
    private final List<String> disconnected = new ArrayList<>();

    @Test
    void sequentiallyReleasedResponsesMayExceedTheLimitInTotal() {
        ResponseMemory.Client client = memory.registerClient(() -> disconnected.add("client"));
        for (int i = 0; i < 1_000; i++) {
            assertThat(client.tryReserve(MIB)).isTrue();
            client.release(MIB);
        }
        assertThat(memory.used()).isZero();
        assertThat(disconnected).isEmpty();
    }

    @Test
    void largeResponsesAreRefusedBeforeSmallOnes() {
        ResponseMemory.Client slow = memory.registerClient(() -> disconnected.add("slow"));
        for (int i = 0; i < 12; i++) {
            assertThat(slow.tryReserve(MIB)).as("answer " + i).isTrue();
        }
        ResponseMemory.Client other = memory.registerClient(() -> disconnected.add("other"));
        assertThat(other.tryReserve(MIB)).isFalse();
        assertThat(other.tryReserve(1_000)).isTrue();
        assertThat(memory.rejections()).isEqualTo(1);
        assertThat(disconnected).as("no client has stalled for long enough").isEmpty();
    }

    @Test
    void stalledClientsAreDisconnectedWhenHalfOfTheMemoryIsUsed() {
        ResponseMemory.Client slow = memory.registerClient(() -> disconnected.add("slow"));
        ResponseMemory.Client steady = memory.registerClient(() -> disconnected.add("steady"));
        ResponseMemory.Client idle = memory.registerClient(() -> disconnected.add("idle"));
        for (int i = 0; i < 6; i++) {
            slow.tryReserve(MIB);
            steady.tryReserve(MIB / 4);
        }
        advanceMillis(3_900);
        steady.release(MIB / 4);
        advanceMillis(200);
        assertThat(disconnected).isEmpty();
        idle.tryReserve(MIB);
        advanceMillis(1);
        assertThat(disconnected).containsExactly("slow");
    }

    @Test
    void theMemoryOfADisconnectedClientIsFreeAgain() {
        ResponseMemory.Client slow = memory.registerClient(() -> disconnected.add("slow"));
        while (slow.tryReserve(MIB)) {}
        slow.release(12 * MIB);
        slow.unregister();
        assertThat(memory.used()).isZero();
        assertThat(memory.registerClient(() -> {}).tryReserve(MIB)).isTrue();
    }

    @Test
    void responsesToWritesAreNeverRefused() {
        ResponseMemory.Client client = memory.registerClient(() -> {});
        while (client.tryReserve(1_000)) {}
        client.forceReserve(1_000);
        assertThat(memory.used()).isGreaterThan(16 * MIB - 1_000);
    }

    private void advanceMillis(int millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        memory.disconnectStalled();
    }
}
