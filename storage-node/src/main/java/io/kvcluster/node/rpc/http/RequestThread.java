package io.kvcluster.node.rpc.http;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The thread on which a request runs: a virtual thread that may block, or the connection's event loop. */
sealed interface RequestThread {
    RequestThread VIRTUAL = new Virtual();

    /** Returns a future whose dependent stages run on the request's thread. */
    <T> CompletableFuture<T> resume(CompletableFuture<T> result);

    /** Like {@link #resume(CompletableFuture)}, with a result for the case of a timeout. */
    <T> CompletableFuture<T> resume(CompletableFuture<T> result, long timeoutNanos, T timeoutResult);

    /** Runs work that blocks or takes long. Dependent stages may run on any thread. */
    <T> CompletableFuture<T> callBlocking(Supplier<T> work);

    record Virtual() implements RequestThread {
        @Override
        public <T> CompletableFuture<T> resume(CompletableFuture<T> result) {
            return CompletableFuture.completedFuture(result.join());
        }

        @Override
        public <T> CompletableFuture<T> resume(CompletableFuture<T> result, long timeoutNanos, T timeoutResult) {
            return resume(result.completeOnTimeout(timeoutResult, timeoutNanos, TimeUnit.NANOSECONDS));
        }

        @Override
        public <T> CompletableFuture<T> callBlocking(Supplier<T> work) {
            return CompletableFuture.completedFuture(work.get());
        }
    }

    record OnLoop(EventLoop loop) implements RequestThread {
        @Override
        public <T> CompletableFuture<T> resume(CompletableFuture<T> result) {
            return result.isDone() ? result : result.thenApplyAsync(Function.identity(), this::execute);
        }

        @Override
        public <T> CompletableFuture<T> resume(CompletableFuture<T> result, long timeoutNanos, T timeoutResult) {
            if (result.isDone()) {
                return result;
            }
            Future<?> timer = loop.schedule(() -> result.complete(timeoutResult), timeoutNanos, TimeUnit.NANOSECONDS);
            return result.whenCompleteAsync((_, _) -> timer.cancel(false), this::execute);
        }

        private void execute(Runnable task) {
            if (loop.inEventLoop()) {
                task.run();
            } else {
                loop.execute(task);
            }
        }

        @Override
        public <T> CompletableFuture<T> callBlocking(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
        }
    }
}
