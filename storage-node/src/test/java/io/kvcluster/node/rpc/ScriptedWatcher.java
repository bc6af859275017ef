package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A watcher for the tests of the rpc package. The test takes each watch and sends its events. */
public final class ScriptedWatcher implements KeyWatcher {
    private static final int TIMEOUT_SECONDS = 60;

    private final BlockingQueue<Opened> opened = new LinkedBlockingQueue<>();
    private volatile Consumer<Sink> onOpen = ScriptedWatcher::refuse;

    /** One watch. */
    public static final class Opened implements Subscription {
        public final Query query;
        public final Sink sink;
        private final Semaphore resumes = new Semaphore(0);
        private final CountDownLatch cancelled = new CountDownLatch(1);

        Opened(Query query, Sink sink) {
            this.query = query;
            this.sink = sink;
        }

        @Override
        public void resume() {
            resumes.release();
        }

        @Override
        public void cancel() {
            cancelled.countDown();
        }

        public int resumes() {
            return resumes.availablePermits();
        }

        public boolean isCancelled() {
            return cancelled.getCount() == 0;
        }

        public void awaitResume() throws InterruptedException {
            assertThat(resumes.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .as("resumed")
                    .isTrue();
        }

        public void awaitCancel() throws InterruptedException {
            assertThat(cancelled.await(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .as("cancelled")
                    .isTrue();
        }
    }

    @Override
    public Subscription watch(Query query, Sink sink) {
        Opened watch = new Opened(query, sink);
        onOpen.accept(sink);
        opened.add(watch);
        return watch;
    }

    /** Each further watch begins with {@code synced}. */
    public void acceptWatches() {
        onOpen(sink -> sink.accept(new WatchEvent.Synced("t0")));
    }

    public void onOpen(Consumer<Sink> script) {
        onOpen = script;
    }

    public Opened next() throws InterruptedException {
        return Objects.requireNonNull(opened.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "no watch was opened");
    }

    public void reset() {
        onOpen = ScriptedWatcher::refuse;
        opened.clear();
    }

    /** The default, so that a test of all endpoints does not get an endless response. */
    private static void refuse(Sink sink) {
        sink.fail(new Outcome.NotApplied(Reason.NO_RING, true, "no ring yet"));
    }

    public static WatchEvent.Put put(String key, byte[] value) {
        return put(Key.of(key.getBytes(StandardCharsets.UTF_8)), new Outcome.Version(5, value, false));
    }

    public static WatchEvent.Put put(Key key, Outcome.Version... siblings) {
        return new WatchEvent.Put(key, new Outcome.Read(List.of(siblings), new byte[] {1, 2}, MapHandler.SERVING_INFO));
    }
}
