package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.seams.memory.TestMemory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchBufferTest {
    private final ResponseMemory memory = new ResponseMemory(TestMemory.account(1 << 20), RpcFixture.CLOCK);
    private final AtomicInteger signals = new AtomicInteger();
    private final WatchBuffer buffer = new WatchBuffer(memory.registerClient(() -> {}), true, signals::incrementAndGet);
    private ScriptedWatcher.Opened watch;

    @BeforeEach
    void subscribe() throws InterruptedException {
        ScriptedWatcher watcher = new ScriptedWatcher();
        watcher.onOpen(_ -> {});
        buffer.subscribe(watcher, new KeyWatcher.Query(KeyRange.withPrefix(new byte[0]), false, ""));
        watch = watcher.next();
    }

    @Test
    void theFeedIsPausedUntilTheEventsAreDeliveredNotOnlyTaken() {
        buffer.accept(ScriptedWatcher.put("a", new byte[WatchBuffer.PAUSE_BYTES]));
        WatchBuffer.Batch batch = buffer.take();
        assertThat(buffer.isReady()).isFalse();
        assertThat(memory.used()).isGreaterThan(WatchBuffer.PAUSE_BYTES);
        assertThat(watch.resumes()).isZero();

        buffer.delivered(batch.bytes());

        assertThat(watch.resumes()).isOne();
        assertThat(buffer.isReady()).isTrue();
        assertThat(memory.used()).isZero();
    }

    @Test
    void aBurstIsSignalledOnce() {
        buffer.accept(new WatchEvent.Synced("a"));
        buffer.accept(new WatchEvent.Progress("b"));
        assertThat(signals).hasValue(1);

        buffer.rearm();
        buffer.accept(new WatchEvent.Progress("c"));
        assertThat(signals).hasValue(2);
    }

    @Test
    void noTokenFollowsADroppedEvent() {
        buffer.accept(new WatchEvent.Synced("before"));
        buffer.accept(ScriptedWatcher.put("a", new byte[1 << 20]));
        buffer.accept(new WatchEvent.Progress("after"));

        assertThat(buffer.take().events()).containsExactly(new WatchEvent.Synced("before"));
        assertThat(buffer.error()).isEqualTo(ResponseMemory.FULL);
        assertThat(watch.isCancelled()).isTrue();
    }

    @Test
    void closingReleasesQueuedEventsAndIgnoresLateOnes() {
        buffer.accept(ScriptedWatcher.put("a", new byte[1_000]));
        buffer.close();
        buffer.accept(ScriptedWatcher.put("b", new byte[1_000]));

        assertThat(memory.used()).isZero();
        assertThat(watch.isCancelled()).isTrue();
    }
}
