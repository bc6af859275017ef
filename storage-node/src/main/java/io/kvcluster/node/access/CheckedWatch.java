package io.kvcluster.node.access;

import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.WatchEvent;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks a watch before each event and while it is idle, and ends it when its caller may no longer read its range. */
final class CheckedWatch implements KeyWatcher.Sink, KeyWatcher.Subscription {
    static final String OPERATION = "watch";

    private final Caller caller;
    private final byte[] prefix;
    private final KeyWatcher.Sink sink;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile KeyWatcher.Subscription subscription = KeyWatcher.Subscription.ENDED;
    private volatile Runnable stopMonitoring = () -> {};

    private CheckedWatch(Caller caller, byte[] prefix, KeyWatcher.Sink sink) {
        this.caller = caller;
        this.prefix = prefix;
        this.sink = sink;
    }

    static KeyWatcher.Subscription start(
            Caller caller, KeyWatcher watcher, KeyWatcher.Query query, KeyWatcher.Sink sink) {
        CheckedWatch watch = new CheckedWatch(caller, query.range().prefix(), sink);
        watch.subscription = watcher.watch(query, watch);
        watch.stopMonitoring = caller.monitor(watch::endIfDenied);
        if (watch.ended.get()) {
            watch.release();
        }
        return watch;
    }

    private void endIfDenied() {
        if (!ended.get()) {
            Outcome.NotApplied denial = caller.authorize(Need.READ, prefix, OPERATION, false);
            if (denial != null) {
                fail(denial);
            }
        }
    }

    @Override
    public boolean isReady() {
        return sink.isReady();
    }

    @Override
    public void accept(WatchEvent event) {
        endIfDenied();
        if (!ended.get()) {
            sink.accept(event);
        }
    }

    @Override
    public void fail(Outcome.NotApplied error) {
        if (ended.compareAndSet(false, true)) {
            sink.fail(error);
            release();
        }
    }

    @Override
    public void resume() {
        subscription.resume();
    }

    @Override
    public void cancel() {
        if (ended.compareAndSet(false, true)) {
            release();
        }
    }

    private void release() {
        subscription.cancel();
        stopMonitoring.run();
    }
}
